about: A replica that has lost its data directory returns by what its remedy says.
# The fault of follower-matrix.yaml, which shows once the replica is back.
isClosed: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps:
  - { do: lose-data, at: oslo }

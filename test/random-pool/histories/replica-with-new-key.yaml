about: In an open pool, a replica that has lost its data directory returns by what the remedy says.
isClosed: false
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps:
  - { do: lose-data, at: oslo }

about: A limited member gets three syncers, and admits again one that has lost its data.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, hasReplicas: true, isLimited: true }
steps:
  - { do: revoke-invitation, at: lima, atFollower: true }
  - { do: lose-data, at: lima }

about: A replica that has restarted since another one failed can still make all of them forget it.
isClosed: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps:
  - { do: lose-data, at: oslo, atFollower: true }
  - { do: leave-for, at: oslo, afterMs: 12000 }

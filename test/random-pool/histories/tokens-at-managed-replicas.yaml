about: A token that is made at a replica which a manager has invited is valid there, and one of the first syncer too.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: create-token, at: lima, value: grafana }
  - { do: add-replicas, at: lima }
  - { do: create-token, at: lima, atFollower: true, value: ci }

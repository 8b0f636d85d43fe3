about: A replica whose etcd data is damaged joins again by itself.
isClosed: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps:
  - { do: power-cut, at: oslo, value: cut-database }
  - { do: power-cut, at: lima }

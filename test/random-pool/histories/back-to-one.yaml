about: A workstation replaces one of three syncers, and then takes the site back to one.
isClosed: true
hasManager: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima, network: nat }
steps:
  - { do: replace-replica, at: oslo, value: running }
  - { do: recover, at: oslo }
  - { do: back-to-one, at: oslo }

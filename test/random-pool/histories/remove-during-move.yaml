about: A site that is moving cannot be replaced, undoes a wrong address, and is removed under both its names.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
  - { id: kyiv }
steps:
  - { do: start-move, at: lima }
  - { do: recover, at: oslo }
  - { do: replace-replica, at: lima, value: running }
  - { do: back-to-one, at: lima }
  - { do: wrong-registry, at: lima }
  - { do: recover, at: oslo }
  - { do: replace-machine, at: lima }
  - { do: remove-machine, at: lima }

about: A site that is moving cannot be replaced, and is removed under both its names.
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
  - { do: replace-machine, at: lima }
  - { do: remove-machine, at: lima }

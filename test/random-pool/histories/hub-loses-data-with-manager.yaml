about: The conditions say how a workstation gets into the new pool of a hub that has lost its data.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat, isLimited: true }
steps:
  - { do: lose-data, at: oslo }

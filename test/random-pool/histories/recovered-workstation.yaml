about: A new workstation takes over with a recovery file, twice, and manages an edge that was off meanwhile.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: revoke-manager, at: oslo }
  - { do: kill, at: lima }
  - { do: recover-workstation, at: oslo }
  - { do: recover, at: oslo }
  - { do: pause, at: lima }
  - { do: recover-workstation, at: oslo }

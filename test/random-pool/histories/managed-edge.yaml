about: A workstation moves and renames an edge, shows it only under its present name, and is missed by nobody.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: pause, at: lima }
  - { do: resume, at: lima, value: '*' }
  - { do: change-setting, at: lima, value: registry.pollMinMs=600 }
  - { do: recover, at: oslo }
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }
  - { do: finish-move, at: lima }
  - { do: recover, at: oslo }
  - { do: rename, at: lima }
  - { do: leave-for, at: lima, afterMs: 2000 }
  - { do: kill-workstation, at: oslo }
  - { do: revoke-manager, at: oslo }

about: A workstation moves and renames an edge, shows it only under its present name, and is missed by nobody.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: pause, at: lima }
  - { do: change-setting, at: lima, value: registry.pollMinMs=600 }
  - { do: resume, at: lima }
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }
  - { do: finish-move, at: lima }
  - { do: recover, at: oslo }
  - { do: rename, at: lima }
  - { do: kill-workstation, at: oslo }
  - { do: revoke-manager, at: oslo }

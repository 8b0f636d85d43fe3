about: An edge whose backup is older than its hub's rename, new address and move finds the hub again.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: rename, at: oslo }
  - { do: new-address, at: oslo }
  - { do: recover, at: oslo }
  - { do: start-move, at: oslo }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }
  - { do: recover, at: oslo }
  - { do: restore, at: lima }

about: An edge that reaches only the new site of its own move finds its hub again, which was renamed while they were apart.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: start-move, at: lima }
  - { do: cut, at: oslo }
  - { do: rename, at: oslo }
  - { do: power-cut, at: lima }

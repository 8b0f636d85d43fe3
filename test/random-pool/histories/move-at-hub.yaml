about: An edge finds its hub again after the hub has finished a move.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: start-move, at: oslo }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }

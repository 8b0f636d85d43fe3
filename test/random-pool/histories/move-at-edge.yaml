about: Instances go both ways after an edge has finished a move.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }
  - { do: finish-move, at: lima }

about: A site that was frozen while an edge began its second move finds that edge again.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
  - { id: baku }
steps:
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }
  - { do: finish-move, at: lima }
  - { do: freeze, at: baku }
  - { do: start-move, at: lima }

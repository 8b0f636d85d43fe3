about: An edge that reaches only the other site of its move says that it is cut off, and how it learns the new address of its hub.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: start-move, at: lima }
  - { do: leave-for, at: lima }
  - { do: new-address, at: oslo }

about: An edge that has moved without reaching its hub still knows that it dials out, and says how it learns the address of the hub.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: new-address, at: oslo }
  - { do: recover, at: oslo }
  - { do: leave, at: oslo }
  - { do: retire, at: lima, other: oslo }
  - { do: restore, at: lima }
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }
  - { do: finish-move, at: lima }

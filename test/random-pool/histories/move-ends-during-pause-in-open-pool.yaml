about: In an open pool, a move is not cancelled while the export is paused to a site that has not been heard since a restart.
isClosed: false
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: start-move, at: lima }
  - { do: withdraw, at: lima }
  - { do: pause-both, at: lima, other: oslo }
  - { do: cut-off, at: lima }
  - { do: restart, at: lima }
  - { do: cancel-move, at: lima }

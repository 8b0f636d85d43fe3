about: A site that calls and is called moves, and the ports at both ends go on leading to their instances.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, hasCalls: true, hasNoOwnService: true }
steps:
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: in-place }
  - { do: recover, at: lima }
  - { do: finish-move, at: lima }

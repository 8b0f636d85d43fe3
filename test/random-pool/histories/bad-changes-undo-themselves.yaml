about: A version that cannot write and a dead registry address undo themselves, and going back removes no copy.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo, absence: drop }
  - { id: lima, network: nat, absence: drop }
steps:
  - { do: foreign-address, at: lima, value: rpc.bind }
  - { do: upgrade-from-afar, at: lima, value: cannot-write }
  - { do: recover, at: oslo }
  - { do: upgrade-and-go-back, at: oslo }
  - { do: recover, at: oslo }
  - { do: wrong-registry, at: lima }

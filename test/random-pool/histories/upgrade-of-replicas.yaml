about: Three syncers are upgraded and go back one at a time, and a version that cannot write gets no further than the first follower.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: add-replicas, at: lima }
  - { do: recover, at: lima }
  - { do: upgrade-from-afar, at: lima, value: cannot-write }
  - { do: recover, at: lima }
  - { do: upgrade-and-go-back, at: lima }

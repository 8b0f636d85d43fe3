about: A move refuses replicas, a second move, and its end during a pause. On a full disk, it ends once there is room.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: start-move, at: oslo }
  - { do: add-replicas, at: oslo }
  - { do: start-move, at: oslo }
  - { do: move-applications, at: oslo, value: all }
  - { do: pause-both, at: oslo, other: lima }
  - { do: finish-move, at: oslo }
  - { do: resume, at: oslo, value: lima }
  - { do: fill-disk, at: oslo }
  - { do: finish-move, at: oslo }

about: A pause holds for both registries of a move, and after it.
expected:
  failures: [undone:pause, leak:pause]
  after: [pause, start-move]
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: pause, at: oslo, other: lima }
  - { do: start-move, at: oslo }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }

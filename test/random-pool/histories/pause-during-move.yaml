about: A pause holds for both registries of a move, and after it.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: start-move, at: oslo }
  - { do: pause, at: oslo, other: lima }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }

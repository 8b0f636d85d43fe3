about: A rule that is changed during a move holds for both registries, and after it.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: start-move, at: oslo }
  - { do: export-rule, at: oslo, value: exclude }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }

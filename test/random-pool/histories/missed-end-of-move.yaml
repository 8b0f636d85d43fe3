about: A site that has missed a whole move says how to remove the copies of the old site.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: cut, at: lima }
  - { do: start-move, at: oslo }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }
  - { do: restart, at: lima, afterMs: 0 }

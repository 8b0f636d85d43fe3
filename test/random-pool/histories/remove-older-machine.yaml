about: The removal of a machine does not leave it running, although the last release cannot stop by itself.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, isReleased: true }
  - { id: rome }
steps:
  - { do: remove-machine, at: lima }

about: Three syncers are upgraded from afar one at a time, and a bad version gets no further than the first.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: add-replicas, at: lima }
  - { do: recover, at: lima }
  - { do: upgrade-from-afar, at: lima, value: exits }
  - { do: recover, at: lima }
  - { do: upgrade-from-afar, at: lima, value: none }

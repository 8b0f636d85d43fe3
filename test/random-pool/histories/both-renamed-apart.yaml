about: The conditions say how an edge finds its hub again after both were renamed while apart.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: cut, at: oslo }
  - { do: rename, at: oslo }
  - { do: rename, at: lima }

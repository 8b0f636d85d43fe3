about: A workstation replaces an edge and removes another site, while a third one is down and misses both.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat, isLimited: true }
  - { id: kyiv }
  - { id: pune, network: nat }
steps:
  - { do: kill, at: pune }
  - { do: replace-machine, at: lima }
  - { do: remove-machine, at: kyiv }
  - { do: recover, at: oslo }
  - { do: admit, at: oslo, other: kyiv }
  - { do: undo-withdraw, at: kyiv }

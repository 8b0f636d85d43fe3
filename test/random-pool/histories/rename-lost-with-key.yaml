about: A site that loses its data before anybody has learnt of its renaming joins as a new one, and its former name can be retired.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo, hasCalls: true }
  - { id: lima, network: nat, hasCalls: true }
steps:
  - { do: cut, at: lima }
  - { do: rename, at: lima }
  - { do: lose-data, at: lima }

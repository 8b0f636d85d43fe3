about: A hub that no longer relays names the edge that its manager has lost, although it still reaches that edge itself.
isClosed: true
hasFastClock: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat, isLimited: true }
steps:
  - { do: wrong-reach, at: oslo, value: peers.relay=false }

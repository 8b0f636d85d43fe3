about: A site that has missed a renaming gives that site new ports in a pool that is founded anew, where nothing proves its former name.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo, hasCalls: true }
  - { id: lima, network: nat, hasCalls: true }
  - { id: rome, network: nat, hasCalls: true }
steps:
  - { do: lose-data, at: oslo }
  - { do: rename, at: lima, afterMs: 2000 }

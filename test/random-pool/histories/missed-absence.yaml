about: An edge that was stopped learns for how long another one has left meanwhile, and that it is behind the hub.
isClosed: true
sites:
  - { id: oslo, hasNoOwnService: true }
  - { id: lima, network: nat }
  - { id: rome, network: nat, absence: drop }
steps:
  - { do: stop, at: rome }
  - { do: leave-for, at: lima, afterMs: 1000 }
  - { do: repair, at: rome, afterMs: 0 }

about: An edge that was stopped learns for how long another one has left meanwhile.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
  - { id: rome, network: nat, absence: drop }
steps:
  - { do: stop, at: rome }
  - { do: leave-for, at: lima, afterMs: 1000 }
  - { do: repair, at: rome, afterMs: 0 }

about: The private addresses of an edge are fallbacks at other sites, but not at the new registry of its own move.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat, hasLocalAddresses: true }
steps:
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: pay }

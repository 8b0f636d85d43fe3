about: The conditions say how an edge learns the new address of its only hub.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: new-address, at: oslo }

about: A site that is restored with an older port table keeps the copies whose ports have been given to new instances since.
isClosed: true
sites:
  - { id: oslo, hasCalls: true }
  - { id: lima, network: nat, hasCalls: true }
steps:
  - { do: recover, at: oslo }
  - { do: recover, at: oslo }
  - { do: restore, at: lima }

about: The conditions say how an edge learns the new address of its only hub.
expected:
  failures:
    [
      stuck:missing,
      stuck:stale,
      stuck:changed,
      stuck:peer-connecting,
      stuck:peer-silent,
      stuck:peer-unheard,
      false-green:status,
      false-green:diff,
    ]
  after: [new-address at a hub]
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: new-address, at: oslo }

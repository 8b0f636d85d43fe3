about: The conditions say how the only hub gets back into its pool after it has lost its data.
expected:
  failures:
    [
      stuck:pool-waiting,
      stuck:unknown-copies,
      stuck:missing,
      stuck:stale,
      stuck:changed,
      stuck:peer-connecting,
      stuck:peer-silent,
      stuck:peer-unheard,
      false-green:status,
      false-green:diff,
    ]
  after: [lose-data at a hub]
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: lose-data, at: oslo }

about: An edge finds its hub again after the hub has finished a move.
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
  after: [finish-move at a hub]
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: start-move, at: oslo }
  - { do: move-applications, at: oslo, value: all }
  - { do: finish-move, at: oslo }

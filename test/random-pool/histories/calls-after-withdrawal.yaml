about: Copies that return while the session of their calls is still open are in service.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, hasCalls: true, hasNoOwnService: true }
steps:
  - { do: withdraw, at: lima }
  - { do: undo-withdraw, at: lima, afterMs: 2000 }

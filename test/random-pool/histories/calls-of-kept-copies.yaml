about: Through deployments, a pause and a hold, a copy is in service exactly if it can be called.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, hasCalls: true, hasNoOwnService: true }
steps:
  - { do: deploy, at: lima, value: pay }
  - { do: pause, at: lima, other: oslo }
  - { do: deploy, at: oslo, value: pay }
  - { do: wipe-registry, at: lima, value: and-applications }

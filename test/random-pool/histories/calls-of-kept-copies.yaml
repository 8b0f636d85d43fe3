about: Through deployments, a pause and a hold, a copy is in service exactly if it can be called.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, hasCalls: true, hasNoOwnService: true }
steps:
  - { do: change-setting, at: oslo, value: guard.count=0 }
  - { do: register, at: lima, value: pay }
  - { do: register, at: lima, value: pay }
  - { do: recover, at: lima }
  - { do: deploy, at: lima, value: pay }
  - { do: pause, at: lima, other: oslo }
  - { do: deploy, at: oslo, value: pay }
  - { do: wipe-registry, at: lima, value: and-applications }

about: Copies follow the address of their machine. Those at a fixed address that is gone are out of service.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, network: nat, hasCalls: true, hasNoOwnService: true }
steps:
  - { do: new-call-address, at: lima, value: default }
  - { do: recover, at: lima }
  - { do: new-call-address, at: lima, value: fixed }
  - { do: recover, at: lima }
  - { do: new-call-address, at: lima, value: auto }

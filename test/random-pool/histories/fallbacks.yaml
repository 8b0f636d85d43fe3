about: Loopback addresses and instances that are down are only registered while their service has nothing better.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: register-loopback, at: lima, value: pay }
  - { do: change-status, at: lima, value: pay }
  - { do: change-status, at: oslo, value: oslo-api }
  - { do: recover, at: lima }
  - { do: change-status, at: lima, value: pay }

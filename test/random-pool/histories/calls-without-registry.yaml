about: A site that starts while its registry is down takes no calls, so its copies go out of service.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, hasCalls: true, hasNoOwnService: true }
steps:
  - { do: registry-down, at: oslo }
  - { do: restart, at: oslo }

about: Two edges call each other while both agree, at ports that outlast a crash.
isClosed: true
sites:
  - { id: oslo, hasCalls: true, hasNoOwnService: true }
  - { id: lima, network: nat, hasCalls: true, hasNoOwnService: true }
  - { id: rome, network: proxy, hasNoOwnService: true }
steps:
  - { do: request-calls, at: rome, other: lima }
  - { do: allow-calls, at: lima, other: rome, value: pay }
  - { do: revoke-calls, at: lima, value: oslo }
  - { do: kill-gateway, at: oslo }
  - { do: kill-daemon, at: lima }

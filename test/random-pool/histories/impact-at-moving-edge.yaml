about: At an edge that is moving, impact does not take the second daemon for
  another hub.
isClosed: true
isFramed: true
sites:
  - { id: oslo, absence: grace 15s, hasNoOwnService: true, hasCalls: true }
  - { id: lima, network: proxy, absence: quarantine 1h, hasCalls: true }
  - {
      id: rome,
      network: nat,
      absence: drop,
      exports: [{ match: { service: pay }, action: include, to: [lima] }],
      hasNoOwnService: true,
      hasCalls: true,
    }
steps:
  - { do: cancel-calls, at: rome, value: oslo, afterMs: 0 }
  - { do: new-address, at: lima, afterMs: 0 }
  - { do: reboot, at: lima, afterMs: 0 }
  - { do: start-move, at: rome, afterMs: 2000 }
  - { do: revoke-calls, at: rome, value: lima, afterMs: 1000 }
  - { do: wrong-clock, at: rome, value: +10m, afterMs: 0 }

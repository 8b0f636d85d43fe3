about: Calls are requested of a site that is away. After a restart, callers do not get its direct addresses back beside local ones.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo }
  - { id: lima, network: proxy }
  - { id: rome, network: nat }
steps:
  - { do: leave-for, at: rome, afterMs: 7000 }
  - { do: request-calls, at: oslo, other: rome }
  - { do: freeze, at: lima, afterMs: 2000 }
  - { do: reboot, at: oslo, afterMs: 7000 }

about: Rules that were set at two replicas still hold after the site has gone back to one syncer, and has lost its data.
isClosed: true
hasManager: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
  - { id: rome }
steps:
  - { do: import-rule, at: oslo, atFollower: true, other: rome }
  - { do: export-rule, at: oslo, other: lima, value: to, afterMs: 2000 }
  - { do: back-to-one, at: oslo }
  - { do: recover, at: oslo }
  - { do: lose-data, at: oslo }

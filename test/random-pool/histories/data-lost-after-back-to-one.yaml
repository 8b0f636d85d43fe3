about: A rule that was set at another replica still holds after the site has gone back to one syncer, and has lost its data.
isClosed: true
hasManager: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
  - { id: rome }
steps:
  - { do: export-rule, at: oslo, atFollower: true, other: lima, value: to }
  - { do: back-to-one, at: oslo }
  - { do: recover, at: oslo }
  - { do: lose-data, at: oslo }

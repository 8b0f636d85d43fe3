about: Every replica knows that another site has paused its import, not only the one that it reads from.
isClosed: false
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps:
  - { do: pause, at: lima, other: oslo }

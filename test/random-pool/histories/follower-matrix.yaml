about: A follower shows the same matrix of services as the leader.
isClosed: false
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps: []

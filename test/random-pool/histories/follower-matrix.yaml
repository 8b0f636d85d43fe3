about: A follower shows the same matrix of services as the leader.
expected:
  failures: [replicas-differ:matrix]
  after: []
isClosed: false
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima }
steps: []

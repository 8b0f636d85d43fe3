about: An edge and a follower refuse the registry of another site, whether a setting, a flag or a load balancer leads there.
isClosed: true
hasManager: true
sites:
  - { id: oslo, hasReplicas: true }
  - { id: lima, network: nat }
  - { id: pune }
steps:
  - { do: set-taken-registry, at: lima, other: pune }
  - { do: reach-taken-registry, at: oslo, atFollower: true, other: pune, value: flag }
  - { do: reach-taken-registry, at: lima, other: pune, value: balancer }

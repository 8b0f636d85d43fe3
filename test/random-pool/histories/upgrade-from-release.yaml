about: A pool of the last release is upgraded site by site and replica by replica, and works at every step.
isClosed: true
sites:
  - { id: oslo, isReleased: true, hasCalls: true }
  - { id: lima, isReleased: true, hasReplicas: true }
  - { id: rome, isReleased: true, network: nat, hasCalls: true }
steps:
  - { do: upgrade, at: oslo }
  - { do: upgrade-one-machine, at: lima, atFollower: true }
  - { do: recover, at: lima }
  - { do: take-lead, at: lima, atFollower: true }
  - { do: recover, at: lima }
  - { do: upgrade, at: lima }
  - { do: upgrade, at: rome }

about: A good and a bad version from afar remove no copy, whatever the absence policy.
isClosed: true
hasManager: true
sites:
  - { id: oslo, absence: drop, hasCalls: true }
  - { id: lima, network: nat, absence: drop, hasCalls: true }
steps:
  - { do: offer-installer, at: oslo }
  - { do: upgrade-from-afar, at: lima, value: exits }
  - { do: upgrade-from-afar, at: lima, value: none }
  - { do: recover, at: oslo }
  - { do: upgrade-from-afar, at: oslo, value: none }
  - { do: revoke-upgrade-key, at: lima }

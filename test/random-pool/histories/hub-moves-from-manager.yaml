about: A workstation whose only hub has a new address says how to find it, and then shows all sites again.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat, isLimited: true }
steps:
  - { do: restore, at: lima }
  - { do: kill-workstation, at: oslo }
  - { do: new-address, at: oslo }
  - { do: rename, at: oslo }

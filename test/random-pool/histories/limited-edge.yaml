about: A limited member can be renamed and can move, and can still neither invite nor expel afterwards.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat, isLimited: true }
  - { id: rome }
steps:
  - { do: revoke-invitation, at: oslo }
  - { do: rename, at: lima }
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }
  - { do: finish-move, at: lima }
  - { do: revoke-invitation, at: lima }
  - { do: expel, at: lima, other: rome }

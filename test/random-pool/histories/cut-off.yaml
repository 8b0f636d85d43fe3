about: Callers lose the addresses of a site without a line, unless they are the last ones, and get them back. A dead syncer takes none away.
isClosed: false
hasFastClock: true
sites:
  - { id: oslo, hasNoOwnService: true }
  - { id: lima, hasLocalAddresses: true }
  - { id: rome, hasLocalAddresses: true, hasNoOwnService: true }
steps:
  - { do: kill, at: rome }
  - { do: cut-off, at: lima }

about: What is withheld from a site stays so after it was renamed, and has joined again with a new key.
isClosed: true
sites:
  - { id: oslo, exports: [{ match: { service: pay }, action: include, except: [lima] }] }
  - { id: lima }
steps:
  - { do: rename, at: lima }
  - { do: lose-data, at: lima, afterMs: 2000 }

about: What is withheld from a site is withheld from the new site of its move.
isClosed: false
sites:
  - { id: oslo, exports: [{ match: { service: pay }, action: include, except: [lima] }] }
  - { id: lima }
steps:
  - { do: start-move, at: lima }

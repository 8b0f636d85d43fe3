about: A silent site whose addresses may not be probed is dark, unless it has announced its absence.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
  - { id: rome }
steps:
  - { do: leave-for, at: rome }
  - { do: cut-off, at: lima, afterMs: 1000 }

about: leave --for prolongs the copies without removing them for a moment.
expected:
  failures: [false-removal:rewritten]
  after: [leave-for|finish-move]
isClosed: false
sites:
  - { id: oslo }
  - { id: lima, absence: grace 1h }
steps:
  - { do: leave-for, at: lima }

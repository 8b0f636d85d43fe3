about: Consumers find every copy while leave --for rewrites it with a longer lease.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima, absence: grace 1h }
steps:
  - { do: leave-for, at: lima }

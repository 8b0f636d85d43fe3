about: Copies that still carry the former name of a site count as that site's, in the status and for what its failure would cost.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: pause-both, at: oslo }
  - { do: rename, at: oslo }

about: A pause is still shown while the copies are withdrawn, because it is in force again afterwards.
isClosed: false
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: pause-both, at: oslo, other: lima }
  - { do: withdraw, at: oslo }

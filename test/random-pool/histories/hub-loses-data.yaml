about: The conditions say how the only hub gets back into its pool after it has lost its data.
isClosed: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: lose-data, at: oslo }

about: An edge that was down while its hub got another RPC port says how to find it.
isClosed: true
hasManager: true
sites:
  - { id: oslo }
  - { id: lima, network: nat }
steps:
  - { do: stop, at: lima }
  - { do: start-move, at: oslo }
  - { do: wrong-reach, at: oslo, value: 'rpc.bind=0.0.0.0:31191' }

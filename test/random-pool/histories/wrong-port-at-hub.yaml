about: A hub undoes a port at which its manager behind NAT cannot reach it, although its neighbour still answers.
isClosed: true
hasFastClock: true
hasManager: true
hasOneWayIn: true
sites:
  - { id: oslo }
  - { id: lima }
steps:
  - { do: wrong-reach, at: oslo, value: 'rpc.bind=0.0.0.0:31191' }

about: A hub is renamed, and then loses its data. The rules of an edge that refuse its former name hold in the new pool.
isClosed: true
hasFastClock: true
sites:
  - { id: oslo, hasCalls: true }
  - {
      id: lima,
      network: nat,
      hasCalls: true,
      exports: [{ match: { service: pay }, action: include, except: [oslo] }],
    }
steps:
  - { do: rename, at: oslo }
  - { do: lose-data, at: oslo, afterMs: 2000 }

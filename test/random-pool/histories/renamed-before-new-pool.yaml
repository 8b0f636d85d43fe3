about: In a pool that is founded anew, rules for a former name still refuse, and a warning says that they no longer grant.
isClosed: true
hasFastClock: true
sites:
  - {
      id: oslo,
      hasCalls: true,
      exports: [{ match: { service: pay }, action: include, except: [lima] }],
    }
  - { id: lima, network: nat, hasCalls: true }
steps:
  - { do: rename, at: lima }
  - { do: lose-data, at: oslo, afterMs: 2000 }

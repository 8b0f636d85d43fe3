about: Only syncer rename changes who a member is, and that keeps its copies and what is granted to it. So does a reboot.
isClosed: true
sites:
  - { id: oslo, exports: [{ match: { service: pay }, action: include, to: [lima] }] }
  - { id: lima, network: nat }
steps:
  - { do: reboot, at: lima }
  - { do: set-name, at: lima }
  - { do: set-certificate, at: oslo, value: tls }
  - { do: rename, at: lima }

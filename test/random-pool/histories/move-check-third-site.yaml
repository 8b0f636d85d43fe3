about: move --check does not say yes while the new registry lacks copies of a third site.
isClosed: false
sites:
  - { id: oslo, exports: [{ match: { service: pay }, action: include, to: [lima] }] }
  - { id: lima }
steps:
  - { do: start-move, at: lima }
  - { do: move-applications, at: lima, value: all }

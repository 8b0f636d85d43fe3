# See "Dependencies" in docs/reference/releasing.md.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # Packages stay on one long-term release of Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # These change together with their checksums in build/package/node-pins.ts.
      - dependency-name: node
      - dependency-name: node-*-x64
      - dependency-name: node-*-arm64

  - package-ecosystem: gomod
    directory: /build/etcd
    schedule:
      interval: weekly
    allow:
      # go.mod marks the module of a tool as indirect.
      - dependency-name: go.etcd.io/etcd/server/v3
        dependency-type: all
    ignore:
      # The minor version decides which other members etcd can form a cluster with.
      - dependency-name: go.etcd.io/etcd/*
        update-types: ['version-update:semver-major', 'version-update:semver-minor']

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']

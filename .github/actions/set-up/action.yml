name: Set up
description: Installs Node and the npm packages, and Go if etcd has to be built.
inputs:
  go:
    description: Whether to install Go.
    default: 'false'
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 24
        # A release must not be built from a cache that other runs can write.
        package-manager-cache: false
    - if: inputs.go == 'true'
      uses: actions/setup-go@v7
      with:
        go-version: stable
        cache: false
    - run: npm ci
      shell: bash

name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    env:
      # Tests that need these programs are skipped by name here. .ci/run installs them.
      TEST_MAY_LACK: etcd,openssl,chromium,faketime,servicecenter
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests run earlier versions from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      # The README's command, in each system's own shell.
      - run: npm ci && npm test
      - run: npm run test:slow
      - run: npm run test:system
      - run: npm run test:browser

  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, windows-2025, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
        with:
          go: true
      - if: runner.os == 'Linux'
        run: build/release/prepare-ubuntu.sh
      - run: npm run test:desktop
        env:
          # Otherwise electron-builder skips even the ad hoc signature, which Apple silicon requires.
          CSC_FOR_PULL_REQUEST: 'true'
          # The runners lack them. Their test also needs root, and runs in the suite `fleet`.
          TEST_MAY_LACK: squid,etcd

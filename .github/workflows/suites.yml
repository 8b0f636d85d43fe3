# Runs every longer suite of build/suites/table.ts at full size, each on a machine of its own.
name: Suites

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - id: list
        run: |
          suites=$(npm run --silent test:suites -- --all --json)
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  suite:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # .ci/run installs Debian's packages, and the tests create network namespaces.
    container:
      image: node:24-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests run earlier versions from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/set-up
        with:
          go: true
      - uses: mamba-org/setup-micromamba@v3
      # No package registry has these programs. Without them, their tests are skipped and named.
      - if: vars.PEER_BINARIES_URL != ''
        run: |
          curl --fail --silent --location "$URL" | tar -xz -C "$RUNNER_TEMP"
          for name in SERVICECENTER_BIN SERVICECENTER_2_BIN GO_SYNCER_BIN GO_SYNCER_13_BIN; do
            echo "$name=$RUNNER_TEMP/$name" >>"$GITHUB_ENV"
          done
          if [ -d "$RUNNER_TEMP/NACOS_RELEASES" ]; then echo "NACOS_RELEASES=$RUNNER_TEMP/NACOS_RELEASES" >>"$GITHUB_ENV"; fi
        env:
          URL: ${{ vars.PEER_BINARIES_URL }}
      - run: .ci/run suites --full "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      # New seeds find new faults, so a release does not wait for this.
      - if: matrix.suite == 'pool' && github.event_name == 'schedule'
        run: npm run test:pool -- --minutes 120 --jobs 4 --released

# Builds, installs and publishes the packages of a version tag. See docs/reference/releasing.md.
name: Release

on:
  push:
    tags: ['v*']
  # A dry run: everything but publishing.
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  SYNCER_UPDATE_FEED: ${{ vars.SYNCER_UPDATE_FEED }}
  SYNCER_PUBLISHER_NAME: ${{ vars.SYNCER_PUBLISHER_NAME }}
  SYNCER_PUBLISHER_EMAIL: ${{ vars.SYNCER_PUBLISHER_EMAIL }}
  SYNCER_PUBLISHER_HOMEPAGE: ${{ vars.SYNCER_PUBLISHER_HOMEPAGE }}

jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - if: github.ref_type == 'tag'
        run: node build/release/run.ts notes "$GITHUB_REF_NAME"
      - run: node build/release/run.ts node

  test:
    needs: check
    uses: ./.github/workflows/test.yml

  suites:
    needs: check
    uses: ./.github/workflows/suites.yml

  build:
    needs: check
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, windows-2025, macos-15, macos-15-intel]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
        with:
          go: true
      - if: runner.os == 'Linux'
        run: |
          build/release/prepare-ubuntu.sh
          npm run package -- --require-etcd --form AppImage --form deb --form deb-headless --form server
      - if: runner.os == 'Windows'
        run: npm run package -- --require-etcd --form nsis
        env:
          WIN_CSC_LINK: ${{ secrets.WIN_CSC_LINK }}
          WIN_CSC_KEY_PASSWORD: ${{ secrets.WIN_CSC_KEY_PASSWORD }}
          AZURE_TENANT_ID: ${{ secrets.AZURE_TENANT_ID }}
          AZURE_CLIENT_ID: ${{ secrets.AZURE_CLIENT_ID }}
          AZURE_CLIENT_SECRET: ${{ secrets.AZURE_CLIENT_SECRET }}
          SYNCER_AZURE_SIGNING_ENDPOINT: ${{ vars.SYNCER_AZURE_SIGNING_ENDPOINT }}
          SYNCER_AZURE_SIGNING_ACCOUNT: ${{ vars.SYNCER_AZURE_SIGNING_ACCOUNT }}
          SYNCER_AZURE_SIGNING_PROFILE: ${{ vars.SYNCER_AZURE_SIGNING_PROFILE }}
          SYNCER_WINDOWS_PUBLISHER: ${{ vars.SYNCER_WINDOWS_PUBLISHER }}
      - if: runner.os == 'macOS'
        run: npm run package -- --require-etcd --form dmg --form zip
        env:
          CSC_LINK: ${{ secrets.CSC_LINK }}
          CSC_KEY_PASSWORD: ${{ secrets.CSC_KEY_PASSWORD }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_APP_SPECIFIC_PASSWORD: ${{ secrets.APPLE_APP_SPECIFIC_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
      - run: node build/release/run.ts collect
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.os }}
          path: dist/release

  # The image takes its libraries from the Debian that builds it, and its check needs mounts.
  build-server:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:24-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
        with:
          go: true
      - run: npm run package -- --require-etcd --form image
      - run: node build/release/run.ts sbom
      - run: npm pack --ignore-scripts=false --pack-destination dist/package
      - run: node build/release/run.ts collect
      - uses: actions/upload-artifact@v7
        with:
          name: server
          path: dist/release

  # On fresh machines, which have neither the build tools nor the secrets.
  install:
    needs: [build, build-server]
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, windows-2025, macos-15, macos-15-intel]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
      - uses: actions/download-artifact@v8
        with:
          pattern: '{${{ matrix.os }},server}'
          merge-multiple: true
          path: dist/release
      - if: runner.os == 'Linux'
        run: build/release/prepare-ubuntu.sh --keep-apparmor
      - if: runner.os != 'Linux'
        run: rm dist/release/*-oci.tar
      - run: node build/release/run.ts install --disposable

  publish:
    needs: [test, suites, install]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
          path: dist/release
      # The runner has Helm. The suite `kubernetes` has installed the chart.
      - run: helm package build/helm/chart -d dist/release
      - run: node build/release/run.ts assemble
      - if: github.event_name == 'push'
        run: build/release/publish.sh "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
        env:
          GH_TOKEN: ${{ github.token }}

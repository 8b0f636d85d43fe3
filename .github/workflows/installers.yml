# Builds unsigned installers of each push, to download from the run's page. It needs no secret, variable or tag.
name: Installers

on:
  push:
    branches-ignore: ['dependabot/**']
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: installers-${{ github.ref }}
  cancel-in-progress: true

jobs:
  build:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: windows-x64, os: windows-2025, form: desktop }
          - { name: macos-arm64, os: macos-15, form: desktop }
          - { name: macos-x64, os: macos-15-intel, form: desktop }
          - { name: linux-x64, os: ubuntu-24.04, form: desktop }
          - { name: server-linux-x64, os: ubuntu-24.04, form: server }
          - { name: server-linux-arm64, os: ubuntu-24.04-arm, form: server }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/set-up
        with:
          go: true
      - if: matrix.form == 'desktop' && runner.os == 'Linux'
        run: build/release/prepare-ubuntu.sh
      - if: matrix.form == 'desktop'
        run: npm run installer
      - if: matrix.form == 'server'
        run: npm run package -- --form server
      # Also if the check of a package has failed, so that somebody can try it by hand.
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: |
            dist/package/*.exe
            dist/package/*.dmg
            dist/package/*.deb
            dist/package/*.AppImage
            dist/package/*.run
          if-no-files-found: error
          compression-level: 0
          retention-days: 14

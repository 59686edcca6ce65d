name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

concurrency:
  group: test-${{ github.workflow }}-${{ github.ref }}
  # Every commit on main is tested.
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

permissions: {}

jobs:
  test:
    name: ${{ matrix.platform }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: ${{ github.event_name == 'pull_request' && 90 || 180 }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        include:
          # Nothing may be skipped here. As root, the run installs the system packages that tests need.
          # Commits on main and releases get the release tier, with the long forms of the tests.
          - platform: Linux x64
            runner: ubuntu-24.04
            command: sudo env "PATH=$PATH" NODOSUM_NO_SKIP=1 ${{ github.event_name == 'pull_request' && '.ci/run' || 'TEST_LONG=1 npm run test:release' }}
          # Tests that these platforms cannot run are skipped and listed with the reason.
          - platform: Linux arm64
            runner: ubuntu-24.04-arm
            command: npm test -- ${{ github.event_name == 'pull_request' && '--ci' || '--release' }}
          - platform: macOS
            runner: macos-15
            command: npm test -- ${{ github.event_name == 'pull_request' && '--ci' || '--release' }}
          - platform: Windows
            runner: windows-2025
            command: npm test -- ${{ github.event_name == 'pull_request' && '--ci' || '--release' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests run the last release beside this commit.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install micromamba, for the tests on the newest PostgreSQL
        if: matrix.platform == 'Linux x64'
        run: |
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/mamba" --override-channels --channel conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
      - run: ${{ matrix.command }}
        shell: bash

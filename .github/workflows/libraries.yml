name: Newest libraries

# A release of another library can break users of Nodosum without any commit here.
on:
  schedule:
    - cron: "43 5 * * 1"
  workflow_dispatch:

permissions: {}

jobs:
  test:
    name: Adapters and database clients
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      # As root, the run installs the system packages that tests need.
      - run: sudo env "PATH=$PATH" NODOSUM_NO_SKIP=1 npm run test:release -- NestJS libraries

# A push to main with changesets opens or updates the pull request "Version packages". Merging that
# pull request tests, publishes and tags the packages with new versions.
#
# npm trusts this file by its name (trusted publishing), so there is no token to keep. npm then adds the
# provenance of each package by itself.
name: Release

on:
  push:
    branches: [main]

concurrency:
  group: release
  cancel-in-progress: false

permissions: {}

jobs:
  plan:
    name: Choose what to do
    if: github.repository == 'nodosum/nodosum'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    outputs:
      mode: ${{ steps.plan.outputs.mode }}
      artifact: ${{ steps.plan.outputs.publish-plan-artifact-id }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install
        run: node bootstrap.mjs && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      - id: plan
        uses: changesets/action/select-mode@8488615a623b1b9c987934bb89eae8af6a946ac1 # v2.1.1

  version:
    name: Propose new versions
    needs: plan
    if: needs.plan.outputs.mode == 'version'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write # to push the branch of the pull request
      pull-requests: write # to open it
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install
        run: node bootstrap.mjs && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      - uses: changesets/action/version@8488615a623b1b9c987934bb89eae8af6a946ac1 # v2.1.1
        with:
          commit-message: Version packages
          pr-title: Version packages

  test:
    name: Test
    needs: plan
    if: needs.plan.outputs.mode == 'publish'
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml

  pack:
    name: Build and pack
    needs: [plan, test]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    outputs:
      artifact: ${{ steps.pack.outputs.pack-dir-artifact-id }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install
        run: node bootstrap.mjs && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      - run: npm run build
      - id: pack
        uses: changesets/action/pack@8488615a623b1b9c987934bb89eae8af6a946ac1 # v2.1.1
        with:
          publish-plan-artifact-id: ${{ needs.plan.outputs.artifact }}

  publish:
    name: Publish
    needs: pack
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: write # to push tags and make releases
      id-token: write # to authenticate with npm
    outputs:
      published: ${{ steps.publish.outputs.published }}
      packages: ${{ steps.publish.outputs.published-packages }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: Install
        run: node bootstrap.mjs && echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      - id: publish
        uses: changesets/action/publish@8488615a623b1b9c987934bb89eae8af6a946ac1 # v2.1.1
        with:
          pack-dir-artifact-id: ${{ needs.pack.outputs.artifact }}

  sbom:
    name: Attach the SBOMs
    needs: publish
    if: needs.publish.outputs.published == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write # to add files to the releases
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm run build && npm run sbom
      - name: Add each to the release of its package
        env:
          GH_TOKEN: ${{ github.token }}
          PACKAGES: ${{ needs.publish.outputs.packages }}
        run: |
          jq -r '.[] | "\(.name) \(.version)"' <<< "$PACKAGES" | while read -r name version; do
            file=$(tr -d @ <<< "$name" | tr / -)
            gh release upload "$name@$version" "sbom/$file-$version.cdx.json" --clobber
          done

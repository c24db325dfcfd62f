# docs/internals/releasing.md describes the variable and the trusted publishers that this workflow needs.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: release

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  release-tier:
    uses: ./.github/workflows/nightly.yml

  # Packing is a separate job, so that the install scripts of dependencies cannot get a token for publishing.
  pack:
    needs: [test, release-tier]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Check the tag
        run: |
          version=$(node --print "require('./package.json').version")
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but the version is $version."; exit 1; }
      - run: npm run release:pack
      - uses: actions/upload-artifact@v4
        with: { name: tarballs, path: dist/tarballs }

  publish:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: release
    permissions:
      contents: read
      # npm exchanges this job's identity for a short-lived token.
      id-token: write
    env:
      REGISTRY: ${{ vars.NPM_REGISTRY }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Trusted publishing needs npm 11.5.1 or later, which comes with this Node.js.
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/download-artifact@v4
        with: { name: tarballs, path: dist/tarballs }
      - name: Check the registry
        run: |
          [ -n "$REGISTRY" ] || { echo 'Set the variable NPM_REGISTRY in the environment "release".'; exit 1; }
      - run: npm run release:publish -- --registry "$REGISTRY" --tarballs dist/tarballs

  # This job does not wait for the registry, because these tarballs install without it.
  attach:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with: { name: tarballs, path: dist/tarballs }
      - name: Attach the tarballs that install alone
        run: |
          gh release view "$GITHUB_REF_NAME" > /dev/null || gh release create "$GITHUB_REF_NAME" --verify-tag --notes 'See CHANGELOG.md.'
          gh release upload "$GITHUB_REF_NAME" dist/tarballs/standalone/*.tgz --clobber

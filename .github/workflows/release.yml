# docs/internals/releasing.md describes the variable and the secret that this workflow needs.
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

  publish:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: release
    env:
      REGISTRY: ${{ vars.NPM_REGISTRY }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - name: Check the tag and the registry
        run: |
          version=$(node --print "require('./package.json').version")
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag is $GITHUB_REF_NAME, but the version is $version."; exit 1; }
          [ -n "$REGISTRY" ] || { echo 'Set the variable NPM_REGISTRY in the environment "release".'; exit 1; }
      # Packing is a separate step, so that the install scripts of dependencies run without the token.
      - run: npm run release:pack
      - uses: actions/setup-node@v4
        with:
          node-version: 24
          registry-url: ${{ vars.NPM_REGISTRY }}
      - run: npm run release:publish -- --registry "$REGISTRY" --tarballs dist/tarballs
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}

name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
        node: [20, 24]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      # .ci/run installs other clients and servers only as root. Without them, their tests are reported as skipped.
      - if: runner.os == 'Linux'
        run: sudo env "PATH=$PATH" CI=true bash .ci/run
      - if: runner.os != 'Linux'
        run: npm test

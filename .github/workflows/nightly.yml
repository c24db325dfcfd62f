name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      all:
        description: Also run the steps that have passed with the same inputs
        type: boolean
        default: true

permissions:
  contents: read

env:
  BASE_IMAGE: docker.io/library/node:26-bookworm-slim

jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - id: list
        run: |
          suites=$(npm run --silent test:release -- --list --base-image "$BASE_IMAGE")
          echo "suites=$(jq --raw-input --null-input --compact-output '[inputs]' <<<"$suites")" >>"$GITHUB_OUTPUT"

  release-tier:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      SUITE: ${{ matrix.suite }}
      REUSE: ${{ inputs.all && '--all' || '--continue' }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the earlier releases.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-python@v5
      - uses: actions/setup-go@v5
        with: { go-version-file: tools/bench/drivers/franz/go.mod }
      - run: rustup update stable
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache/restore@v4
        with:
          path: ${{ runner.temp }}/test-results
          key: test-results/${{ matrix.suite }}/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: test-results/${{ matrix.suite }}/
      # .ci/install installs Debian's packages only as root.
      - run: >-
          sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" "OTTLA_TEST_STORE=$RUNNER_TEMP/test-results"
          npm run test:release -- "$SUITE" "$REUSE" --base-image "$BASE_IMAGE"
      # A failure removes the step's earlier passes, so the store is saved after a failure too.
      - uses: actions/cache/save@v4
        if: always()
        with:
          path: ${{ runner.temp }}/test-results
          key: test-results/${{ matrix.suite }}/${{ github.run_id }}-${{ github.run_attempt }}

  # The release tier only replays the modules' steps. This job runs the modules themselves.
  testcontainers:
    strategy:
      fail-fast: false
      matrix:
        language: [js, java, go, python]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: docker build -f deploy/Dockerfile --target broker -t ottla/broker:8.0.0 .
      - run: bash tools/end-to-end/run-testcontainers.sh ${{ matrix.language }}

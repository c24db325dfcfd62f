name: Weekly

on:
  schedule:
    - cron: "23 8 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # This finds the failures that no stored key can foresee, such as those of new seeds and of new downloads.
  release-tier:
    uses: ./.github/workflows/nightly.yml
    with:
      all: true

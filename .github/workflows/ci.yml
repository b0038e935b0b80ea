name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  stage:
    strategy:
      fail-fast: false
      matrix:
        stage: [test, slow, simulator, upgrades, samples, operations, site]
    uses: ./.github/workflows/job.yml
    with:
      name: ${{ matrix.stage }}
      command: .ci/run ${{ matrix.stage }}
      minutes: 40

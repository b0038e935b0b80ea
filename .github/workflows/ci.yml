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
        stage: [test, slow, simulator, upgrades, samples, soak, operations, site]
    uses: ./.github/workflows/job.yml
    with:
      name: ${{ matrix.stage }}
      command: .ci/run ${{ matrix.stage }}
      minutes: 40

  # These jobs block nothing until they have passed once on the real systems. Then remove continue-on-error.
  desktop:
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - run: dotnet test
      - run: dotnet test --no-build -p:Extended=true

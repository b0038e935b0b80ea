name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      # The upgrade tests build earlier releases from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      # As root, the script installs the programs that tests need, and can make network namespaces.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: results
          path: artifacts/results

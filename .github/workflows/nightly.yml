name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Each file in the folder is a part, so a new one needs no change here.
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "parts=$(basename -s .sh .ci/stages/release/*.sh | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    uses: ./.github/workflows/job.yml
    with:
      name: ${{ matrix.part }}
      command: .ci/run release/${{ matrix.part }}
      minutes: 180

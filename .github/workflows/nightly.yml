name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    uses: ./.github/workflows/job.yml
    with:
      name: nightly
      command: tests/nightly.sh 2h
      minutes: 200

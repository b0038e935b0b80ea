name: Job

on:
  workflow_call:
    inputs:
      name:
        type: string
        required: true
      command:
        type: string
        required: true
      minutes:
        type: number
        required: true
      output:
        description: A folder to upload for later jobs, as the artifact NAME-output.
        type: string
        default: ''

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    # The scripts install Debian's packages as root. Namespaces, mounts and strace need the privileges.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates curl git iproute2 libicu72 procps
      # The upgrades build the last release from the history.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      # Installs the programs whose Debian packages are too old.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: ${{ inputs.command }}
        env:
          SKIP_IS_FAILURE: 'true'
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: ${{ inputs.name }}
          path: |
            artifacts/results
            artifacts/faults
      - uses: actions/upload-artifact@v7
        if: inputs.output != ''
        with:
          name: ${{ inputs.name }}-output
          path: ${{ inputs.output }}
          if-no-files-found: error

name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/job.yml
    with:
      name: test
      command: .ci/run test
      minutes: 40

  pack:
    uses: ./.github/workflows/job.yml
    with:
      name: pack
      command: .ci/publish pack "$GITHUB_REF_NAME"
      minutes: 40
      output: artifacts/packages

  # Only this job can obtain an API key. It pushes the packages that were tested, and builds nothing.
  publish:
    needs: [test, pack]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    # NuGet's trusted publishing policy names this environment and this file, so update it if you rename either.
    environment: release
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - uses: actions/download-artifact@v8
        with:
          name: pack-output
          path: artifacts/packages
      # Exchanges the job's OIDC token for an API key that expires after an hour.
      - uses: NuGet/login@v1
        id: login
        with:
          user: ${{ vars.NUGET_USER }}
      # Rerunning the job completes an interrupted push.
      - run: .ci/publish push nuget.org --api-key "${NUGET_API_KEY:?}"
        env:
          NUGET_API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}

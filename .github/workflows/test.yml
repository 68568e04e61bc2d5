name: Test and pack

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1
  MSBUILDDISABLENODEREUSE: 1

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - id: build
        run: dotnet build -p:Lint=${{ runner.os == 'Linux' }}
      - run: dotnet test --no-build
        env:
          DIKE_TESTS: standard
      # A failed test must not hide whether packing works.
      - if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        run: dotnet pack --output feed -p:ContinuousIntegrationBuild=true
      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ matrix.os }}
          path: feed
          if-no-files-found: error

  aspire:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: .ci/aspire

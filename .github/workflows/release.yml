# CONTRIBUTING.md says how to set up the repository for this workflow, and how to release.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions: {}

concurrency: release

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1
  MSBUILDDISABLENODEREUSE: 1

jobs:
  build:
    runs-on: ubuntu-latest
    # The native tools need the glibc that they were linked with.
    container: buildpack-deps:bookworm
    timeout-minutes: 60
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - id: pages
        uses: actions/configure-pages@v5
      # Help links and the packages' READMEs lead to the site.
      - env:
          DikeDocsUrl: ${{ steps.pages.outputs.base_url }}
        run: |
          .ci/release "$GITHUB_REF_NAME" artifacts/packages
          .ci/tools artifacts/packages
          .ci/site artifacts/site
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: artifacts/packages
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v4
        with:
          path: artifacts/site
          # The default of one day could end before a failed run is repeated.
          retention-days: 30

  test:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: .ci/run
      - run: .ci/aspire

  site:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
      pages: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4

  # A published package cannot be replaced, so this job comes last. It can get a key, so it runs no code of the repository.
  publish:
    needs: site
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
    environment: nuget
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - id: login
        uses: NuGet/login@v1
        with:
          user: ${{ vars.NUGET_USER }}
      # A repeated run skips what the first one has published. The symbols go separately, because NuGet skips those of a skipped package.
      - env:
          NUGET_API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}
          NUGET_SOURCE: ${{ vars.NUGET_SOURCE }}
        run: |
          # A tool's package points to those of its platforms, so they go first.
          for packages in 'Dike.*.linux-*.nupkg' 'Dike.*.osx-*.nupkg' 'Dike.*.win-*.nupkg' 'Dike.Cli.any.*.nupkg' '*.nupkg'; do
            dotnet nuget push "$packages" --source "$NUGET_SOURCE" --api-key "$NUGET_API_KEY" --skip-duplicate --no-symbols
          done
          dotnet nuget push '*.snupkg' --source "$NUGET_SOURCE" --api-key "$NUGET_API_KEY" --skip-duplicate

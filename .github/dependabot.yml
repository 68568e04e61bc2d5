version: 2

updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    groups:
      packages:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # The packages' dependencies are floors: to raise one fails the restore of an app that names a lower version.
      - dependency-name: "Aspire.*"
      - dependency-name: "AWSSDK.*"
      - dependency-name: "Cronos"
      - dependency-name: "HdrHistogram"
      - dependency-name: "LightningDB"
      - dependency-name: "MemoryPack.*"
      - dependency-name: "Microsoft.AspNetCore.OpenApi"
      - dependency-name: "Microsoft.Extensions.*"
      - dependency-name: "Microsoft.OpenApi"
      - dependency-name: "RocksDB"
      - dependency-name: "Sep"
      - dependency-name: "System.IO.Hashing"
      # A generator that is built with a newer Roslyn does not load in the first .NET 10 SDK.
      - dependency-name: "Microsoft.CodeAnalysis.*"
      # These two raise ExtensionsVersion, the patch that the tool and the template ship. It stays on 10.0.
      - dependency-name: "Microsoft.AspNetCore.Mvc.Testing"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "Microsoft.Data.Sqlite"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]

namespace Dike.Packages.Tests;

/// <summary>Packs once for all the classes that need a feed.</summary>
[CollectionDefinition]
public sealed class SharedFeed : ICollectionFixture<LocalFeed>;

using Dike.Release;

try
{
    await (args switch
    {
        ["node", string setup, string directory, string address, .. string[] seeds] =>
            NodeHost.RunAsync(Enum.Parse<NodeSetup>(setup), directory, address, seeds),
        ["write", "stopped" or "killed", string directory, string archive] => StoredData.WriteAsync(directory, archive, kill: args[1] == "killed"),
        ["write", "single", string directory, string archive] => SingleNodeData.WriteAsync(directory, archive),
        ["write", "subclass-stopped" or "subclass-killed", string directory, string archive] =>
            SubclassData.WriteAsync(directory, archive, kill: args[1] == "subclass-killed"),
#if !FIRST_RELEASE
        ["write", "grown-stopped" or "grown-killed", string directory, string archive] =>
            GrownData.WriteAsync(directory, archive, kill: args[1] == "grown-killed"),
        ["write", "backup", string directory, string file] => GrownData.WriteBackupAsync(directory, file),
#endif
#if SHOPS
        ["write", "shops-disk-stopped" or "shops-disk-killed", string directory, string archive] =>
            ShopData.WriteAsync(directory, archive, NodeSetup.RocksDb, kill: args[1] == "shops-disk-killed"),
        ["write", "shops-memory-killed", string directory, string archive] => ShopData.WriteAsync(directory, archive, NodeSetup.None, kill: true),
        ["write", "shops-backup", string directory, string file] => ShopData.WriteBackupAsync(directory, file),
        ["write", "former-backup", string directory, string file] => ShopData.WriteFormerBackupAsync(directory, file),
        ["write", "code-hashes", _, string file] => File.WriteAllTextAsync(file, BuildTexts.CodeHashes),
        ["write", "schemas", _, string file] => File.WriteAllTextAsync(file, BuildTexts.Schemas),
        ["write", "former-schemas", _, string file] => File.WriteAllTextAsync(file, BuildTexts.FormerSchemas),
#endif
#if CLUBS
        ["write", "clubs-disk-stopped" or "clubs-disk-killed", string directory, string archive] =>
            ClubData.WriteAsync(directory, archive, NodeSetup.RocksDb, kill: args[1] == "clubs-disk-killed"),
        ["write", "clubs-memory-stopped" or "clubs-memory-killed", string directory, string archive] =>
            ClubData.WriteAsync(directory, archive, NodeSetup.None, kill: args[1] == "clubs-memory-killed"),
        ["write", "clubs-backup", string directory, string file] => ClubData.WriteBackupAsync(directory, file),
        ["write", "club-hashes", _, string file] => File.WriteAllTextAsync(file, ClubTexts.CodeHashes),
        ["record-end", string directory, string file] => ClubData.RecordEndAsync(directory, file),
#endif
#if FAIRS
        ["write", "fairs-memory-stopped" or "fairs-memory-killed", string directory, string archive] =>
            FairData.WriteAsync(directory, archive, NodeSetup.None, kill: args[1] == "fairs-memory-killed"),
        ["write", "fairs-disk-killed", string directory, string archive] => FairData.WriteAsync(directory, archive, NodeSetup.RocksDb, kill: true),
        ["write", "fairs-lmdb-killed", string directory, string archive] => FairData.WriteAsync(directory, archive, NodeSetup.Lmdb, kill: true),
        ["write", "fairs-backup", string directory, string file] => FairData.WriteBackupAsync(directory, file),
        ["write", "fair-hashes", _, string file] => File.WriteAllTextAsync(file, FairTexts.CodeHashes),
        ["write", "fair-schemas", _, string file] => File.WriteAllTextAsync(file, FairTexts.Schemas),
        ["upgrade-held", string directory, string oldBuild, string newBuild] => HeldUpgrade.RunAsync(directory, oldBuild, newBuild),
#endif
#if MARKETS
        ["write", "markets-memory-stopped" or "markets-memory-killed", string directory, string archive] =>
            MarketData.WriteAsync(directory, archive, NodeSetup.None, kill: args[1] == "markets-memory-killed"),
        ["write", "markets-disk-stopped" or "markets-disk-killed", string directory, string archive] =>
            MarketData.WriteAsync(directory, archive, NodeSetup.RocksDb, kill: args[1] == "markets-disk-killed"),
        ["write", "markets-lmdb-killed", string directory, string archive] => MarketData.WriteAsync(directory, archive, NodeSetup.Lmdb, kill: true),
        ["write", "markets-backup", string directory, string file] => MarketData.WriteBackupAsync(directory, file),
        ["write", "market-hashes", _, string file] => File.WriteAllTextAsync(file, MarketTexts.CodeHashes),
        ["write", "market-schemas", _, string file] => File.WriteAllTextAsync(file, MarketTexts.Schemas),
        ["upgrade", string directory, string first, .. string[] later] => RollingUpgrade.RunAsync(directory, first, later),
#endif
        _ => throw new ArgumentException(
            "Usage: node SETUP DIR ADDRESS SEED... | write KIND DIR FILE, with a kind that write-data names"
            + " | record-end DIR FILE | upgrade DIR BUILD... | upgrade-held DIR OLD_BUILD NEW_BUILD"),
    });
    return 0;
}
catch (Exception error)
{
    // An unhandled exception would abort the process and leave a core dump.
    Console.Error.WriteLine(error);
    return 1;
}

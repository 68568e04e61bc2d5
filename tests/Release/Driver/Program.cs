using Dike.Release;

try
{
    await (args switch
    {
        ["node", string directory, string address, .. string[] seeds] => NodeHost.RunAsync(directory, address, seeds),
        ["write", "stopped" or "killed", string directory, string archive] => StoredData.WriteAsync(directory, archive, kill: args[1] == "killed"),
        ["write", "single", string directory, string archive] => SingleNodeData.WriteAsync(directory, archive),
        ["write", "subclass-stopped" or "subclass-killed", string directory, string archive] =>
            SubclassData.WriteAsync(directory, archive, kill: args[1] == "subclass-killed"),
        ["subclasses", string directory, string release] => SubclassData.UpgradeAsync(directory, release),
#if !FIRST_RELEASE
        ["write", "grown-stopped" or "grown-killed", string directory, string archive] =>
            GrownData.WriteAsync(directory, archive, kill: args[1] == "grown-killed"),
        ["write", "backup", string directory, string file] => GrownData.WriteBackupAsync(directory, file),
#endif
        ["upgrade", string directory, string first, .. { Length: > 0 } later] => RollingUpgrade.RunAsync(directory, first, later),
        _ => throw new ArgumentException(
            "Usage: node DIR ADDRESS SEED... | write [grown-|subclass-](stopped|killed)|single|backup DIR FILE"
            + " | upgrade DIR OLD_BUILD NEW_BUILD... | subclasses DIR OLD_BUILD"),
    });
    return 0;
}
catch (Exception error)
{
    // An unhandled exception would abort the process and leave a core dump.
    Console.Error.WriteLine(error);
    return 1;
}

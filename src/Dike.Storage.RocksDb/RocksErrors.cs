namespace Dike.Storage.RocksDb;

/// <summary>Turns RocksDB's statuses into exceptions. Its C API reports them only as strings.</summary>
internal static class RocksErrors
{
    public static IOException Of(string status, string folder)
    {
        string words = status.Replace(folder, "", StringComparison.Ordinal);
        if (Has("No space left on device"))
        {
            return new DiskFullException($"There is no space for the RocksDB store '{folder}'. Free or grow the disk. {status}");
        }

        // RocksDB resumes after a full disk, but not after a quota. The C libraries write "Disk quota", "Disc quota" or "Quota".
        if (words.Contains("quota exceeded", StringComparison.OrdinalIgnoreCase))
        {
            return new IOException($"The RocksDB store '{folder}' has reached a disk quota: {status}. No data is lost. Raise the quota.");
        }

        // RocksDB reports some files that it cannot open as corruption. Only a missing or unreadable one is lost.
        bool isLoss = Has("IO error")
            ? Has("No such file or directory") || (Has("While pread") && (Has("Input/output error") || Has("I/O error")))
            : Has("Corruption:");
        if (isLoss)
        {
            return Damage(status, folder);
        }

        string advice = Has("LOCK") && !Has("denied")
            ? "Stop the other program that has it open."
            : "Check the disk, the permissions of the files and the limit of open files, then start the node again.";
        return new IOException($"The RocksDB store '{folder}' cannot be used: {status}. {advice}");

        bool Has(string part) => words.Contains(part, StringComparison.Ordinal);
    }

    public static LogDamagedException Damage(string fault, string folder) =>
        new($"The RocksDB store '{folder}' is damaged: {fault.TrimEnd('.')}. {LogDamagedException.WhatToDo}", folder, 0) { IsLoss = true };

    public static IOException NoLibrary(Exception cause) => new(
        "RocksDB's native library cannot be loaded. Deploy all files of the publish folder, on Linux with glibc 2.34 or musl, on macOS, " +
        $"or on Windows x64. The node's data is intact. {cause.Message}",
        cause);
}

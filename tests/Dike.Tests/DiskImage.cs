namespace Dike.Tests;

/// <summary>Copies the data directories of idle nodes that may be running.</summary>
internal static class DiskImage
{
    public static void Copy(string from, string to)
    {
        // A running node holds its lock file exclusively.
        foreach (string file in Directory.GetFiles(from, "*", SearchOption.AllDirectories).Where(file => Path.GetFileName(file) != "lock"))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            try
            {
                using var source = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                using FileStream copy = File.Create(target);
                source.CopyTo(copy);
            }
            catch (FileNotFoundException)
            {
                // A draft was renamed meanwhile.
            }
        }
    }
}

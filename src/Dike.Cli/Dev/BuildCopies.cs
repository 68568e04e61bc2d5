using System.Security.Cryptography;
using System.Text;

namespace Dike.Cli.Dev;

/// <summary>Builds the host and copies its output. A running assembly is locked on Windows, and elsewhere an overwritten one can crash.</summary>
/// <param name="options">What to build.</param>
/// <param name="dataRoot">The nodes' data, which is left out if it lies in the output directory.</param>
/// <param name="log">Told of a copy that is kept.</param>
internal sealed class BuildCopies(DevOptions options, string dataRoot, TextWriter log) : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("dike-builds-");
    private readonly Dictionary<string, (string Path, DateTime Written)[]> _copied = [];
    private int _count;
    private string _output = "";

    /// <summary>Returns <paramref name="current"/> if no file has changed.</summary>
    /// <exception cref="UsageException">The project is no program.</exception>
    /// <exception cref="IOException">The build or the copy failed.</exception>
    public async Task<DevBuild> BuildAsync(DevBuild? current, CancellationToken cancellationToken)
    {
        HostProgram program = await HostProgram.BuildAsync(options.Project, options.Configuration, cancellationToken);
        _output = Path.GetDirectoryName(program.Assembly)!;
        SortedDictionary<string, string> sources = new(StringComparer.Ordinal);
        foreach (string file in FilesIn(_output))
        {
            sources[Path.GetRelativePath(_output, file)] = file;
        }

        // The build of a console project does not copy these.
        foreach (string file in Directory.GetFiles(program.ContentRoot, DevBuild.SettingsFiles))
        {
            sources[Path.GetFileName(file)] = file;
        }

        string folder = Path.Combine(_root.FullName, Path.GetRandomFileName());
        string hash = Copy(sources, folder, cancellationToken);
        _copied[folder] = StampsOf(folder);
        return hash == current?.Hash
            ? current
            : new DevBuild(++_count, program with { Assembly = Path.Combine(folder, Path.GetFileName(program.Assembly)) }, hash);
    }

    public void DeleteAllBut(IEnumerable<DevBuild> used)
    {
        foreach (string folder in Directory.GetDirectories(_root.FullName).Except(used.Select(build => build.Folder)))
        {
            TryDelete(folder, recursive: true);
        }
    }

    public void Dispose()
    {
        DeleteAllBut([]);
        TryDelete(_root.FullName, recursive: false);
    }

    private static (string Path, DateTime Written)[] StampsOf(string folder) =>
        [.. Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(file => (file, File.GetLastWriteTimeUtc(file)))];

    /// <returns>The hash of all names and contents.</returns>
    private static string Copy(SortedDictionary<string, string> sources, string folder, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach ((string name, string source) in sources)
        {
            cancellationToken.ThrowIfCancellationRequested();
            string target = Path.Combine(folder, name);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            try
            {
                File.Copy(source, target);
            }
            catch (FileNotFoundException)
            {
                // A running host may keep short-lived files beside its assembly.
                continue;
            }

            using FileStream copy = File.OpenRead(target);
            hash.AppendData([.. Encoding.UTF8.GetBytes(name), .. SHA256.HashData(copy)]);
        }

        return Convert.ToHexString(hash.GetCurrentHash());
    }

    private void TryDelete(string folder, bool recursive)
    {
        try
        {
            // Only a lone build's files can go back, because two builds may each have changed their own copy.
            // After a deletion none go back: a database must not meet its own old log file.
            if (_copied.TryGetValue(folder, out var stamps) && _count == 1 && stamps.All(stamp => File.Exists(stamp.Path)))
            {
                WriteBack(folder, stamps);
            }
            else if (stamps is not null && StampsOf(folder).Except(stamps).FirstOrDefault().Path is { } written)
            {
                log.WriteLine($"Kept {written}, which the app wrote beside its assembly. Other builds do not see it, so store it elsewhere.");
                return;
            }

            Directory.Delete(folder, recursive);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // On Windows, a virus scanner or a debugger may still hold a file.
            if (recursive)
            {
                log.WriteLine($"Kept {folder}: {error.Message}");
            }
        }
    }

    /// <summary>Gives the next run the files that the app wrote beside its assembly.</summary>
    private void WriteBack(string folder, (string Path, DateTime Written)[] stamps)
    {
        foreach ((string file, _) in StampsOf(folder).Except(stamps))
        {
            string original = Path.Combine(_output, Path.GetRelativePath(folder, file));
            Directory.CreateDirectory(Path.GetDirectoryName(original)!);
            File.Copy(file, original, overwrite: true);
        }
    }

    private IEnumerable<string> FilesIn(string folder) =>
        Directory.GetFiles(folder).Concat(Directory.GetDirectories(folder).Where(inner => !IsOwn(inner)).SelectMany(FilesIn));

    private bool IsOwn(string folder) =>
        folder == _root.FullName || folder.StartsWith(Path.Combine(dataRoot, DevNode.NamePrefix), StringComparison.Ordinal);
}

namespace Dike.Storage.Files;

/// <summary>Keeps stored data from the other users of a Unix system. On Windows, a new file inherits the rights of its directory.</summary>
internal static class OwnerOnly
{
    private const UnixFileMode FileRights = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode DirectoryRights = FileRights | UnixFileMode.UserExecute;
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, DirectoryRights);
        }
    }

    /// <summary>Makes an empty file, in place of one that has this name.</summary>
    public static FileStream CreateFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = FileRights;
        }

        return new FileStream(path, options);
    }

    /// <summary>Closes a file or directory that every user may open. One that only its group may open was set up so on purpose.</summary>
    public static void Restrict(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            UnixFileMode mode = File.GetUnixFileMode(path);
            if ((mode & Others) != 0)
            {
                File.SetUnixFileMode(path, mode & (DirectoryRights | UnixFileMode.SetGroup));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The path is missing or has another owner, or its file system has no modes. None of these may keep a node from starting.
        }
    }
}

namespace Dike.Testing.Virtual;

/// <summary>Lets the calls of a <see cref="VirtualDisk"/> fail, or do something else than they should.</summary>
internal interface IDiskFaults
{
    /// <summary>Comes before each call but a write.</summary>
    /// <exception cref="IOException">The call fails, and changes nothing.</exception>
    void BeforeCall();

    /// <summary>Writes in place of the disk.</summary>
    /// <exception cref="IOException">The write fails. Any part of it may be in the file.</exception>
    void Write(FileContent file, ReadOnlySpan<byte> blocks, long offset);

    /// <summary>The space that the disk reports, or null for plenty.</summary>
    long? FreeBytes();
}

namespace Dike.Storage;

/// <summary>The sizes of a log in LMDB. Checked when it is opened.</summary>
public sealed record LmdbStorageOptions
{
    private const long LeastBytes = 1 << 20;

    /// <summary>
    /// How large the file may grow, in bytes: 1 MiB or more. Default 64 GiB. It grows as it is filled, and does not shrink; space that was given back is used again. Near the limit the node takes
    /// no commands until snapshots have made room, see <see cref="ReserveBytes"/>. A write that does not fit all the same ends the node, which starts again with a higher limit.
    /// </summary>
    public long MaxBytes { get; init; } = 64L << 30;

    /// <summary>
    /// How many bytes of the disk are kept for what groups cannot do without: where fewer are free, the node takes no more commands until there is space again. Default 64 MiB.
    /// As many are kept of <see cref="MaxBytes"/>, a quarter of it at most.
    /// </summary>
    public long ReserveBytes { get; init; } = 64 << 20;

    internal void Check()
    {
        if (MaxBytes < LeastBytes)
        {
            throw new ArgumentException($"{nameof(MaxBytes)} is {MaxBytes}, expected {LeastBytes} or more.");
        }
    }
}

using Dike.Node;
using Dike.Node.Stored;
using Dike.Storage.RocksDb;

namespace Dike;

/// <summary>Chooses RocksDB for the state of a node.</summary>
public static class RocksDbExtensions
{
    /// <summary>
    /// Keeps the node's state on disk, so that it can be larger than memory. A node that has data moves it there.
    /// Before you remove this call, run the node with <see cref="RocksDbOptions.MoveToMemory"/>.
    /// </summary>
    /// <param name="builder">The node that is configured.</param>
    /// <param name="storage">Null for the defaults.</param>
    /// <returns>The builder.</returns>
    public static DikeBuilder UseRocksDb(this DikeBuilder builder, RocksDbOptions? storage = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Configure(options => options.UseRocksDb(storage));
    }

    /// <inheritdoc cref="UseRocksDb(DikeBuilder, RocksDbOptions?)" path="/summary"/>
    /// <param name="options">The options of the node.</param>
    /// <param name="storage">Null for the defaults.</param>
    /// <returns>The options.</returns>
    public static DikeNodeOptions UseRocksDb(this DikeNodeOptions options, RocksDbOptions? storage = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        storage ??= new RocksDbOptions();
        if (storage.MemoryBytes < RocksDbOptions.LeastBytes)
        {
            throw new ArgumentException(
                $"RocksDbOptions.MemoryBytes is {storage.MemoryBytes}. Set it to {RocksDbOptions.LeastBytes} (8 MiB) or more.", nameof(storage));
        }

        options.RecordStore = new RecordStoreSetup(directory => RocksRecordStore.Open(directory, storage), storage.MoveToMemory);
        return options;
    }
}

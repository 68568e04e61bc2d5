using Dike.Node.Stored;
using Dike.Testing.Virtual;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>The simulator proves something about RocksDB only if its store keeps the same contract.</summary>
public sealed class VirtualRecordsTests : RecordStoreCompliance, IDisposable
{
    private readonly DeterministicRandom _random = new(seed: 1, stream: 0);
    private VirtualRecords _store = new();

    public void Dispose() => _store.Dispose();

    private protected override IRecordStore CrashAndOpen() => _store = _store.AfterCrash(_random);
}

using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;
using Dike.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Storage.Tests.Files;

/// <summary>The compliance cases on real files, in each way of writing, and the one of a failing disk on a faulty one.</summary>
public sealed class WriteAheadLogTests
{
    private static readonly WriteAheadLogOptions Options = new() { SegmentBytes = 64 * 1024, TargetBytes = 4 * 64 * 1024, IdleMarkDelay = TimeSpan.FromMilliseconds(1) };

    public static TheoryData<string, string> Cases()
    {
        var cases = new TheoryData<string, string>();
        foreach (string mode in Enum.GetNames<WriteMode>())
        {
            foreach (ComplianceCase<ILogStore> one in LogStoreCompliance.Cases)
            {
                cases.Add(mode, one.Name);
            }
        }

        return cases;
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Cases))]
    public async Task Journal_Case_KeepsThePromise(string mode, string name)
    {
        using TemporaryDirectory place = new();
        DataDirectory? directory = null;
        try
        {
            await LogStoreCompliance.Cases.Single(one => one.Name == name).RunAsync(() =>
            {
                directory?.Dispose();
                directory = DataDirectory.Open(place.Location, new SystemFileSystem(Enum.Parse<WriteMode>(mode)));
                return WriteAheadLog.Open(directory, JournalOnFaultyDisk.Identity, Options, NullLogger.Instance);
            });
        }
        finally
        {
            directory?.Dispose();
        }
    }

    [Fact]
    public async Task Journal_AnotherNode_KeepsThePromise()
    {
        FaultyFileSystem disk = new();
        DataDirectory? directory = null;
        WriteAheadLog Open(StoreIdentity identity)
        {
            directory?.Dispose();
            directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);
            return WriteAheadLog.Open(directory, identity, Options, NullLogger.Instance);
        }

        await LogStoreCompliance.AnotherNode(() => Open(JournalOnFaultyDisk.Identity with { Incarnation = 1 })).RunAsync(() => Open(JournalOnFaultyDisk.Identity));
        directory?.Dispose();
    }

    [Fact]
    public async Task Journal_FailedWrite_KeepsThePromise()
    {
        FaultyFileSystem disk = new();
        DataDirectory? directory = null;
        await LogStoreCompliance.FailedWrite(() => disk.Plan(FaultyFileSystem.IsBatchWrite, FaultKind.Error)).RunAsync(() =>
        {
            directory?.Dispose();
            directory = DataDirectory.Open(JournalOnFaultyDisk.Place, disk);
            return WriteAheadLog.Open(directory, JournalOnFaultyDisk.Identity, Options, NullLogger.Instance);
        });
        directory?.Dispose();
    }
}

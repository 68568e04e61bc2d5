using System.Buffers;
using System.Collections.Immutable;
using System.Net;
using Dike.Benchmarks.Control;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Dike.Benchmarks.Peers;

/// <summary>A .NEXT Raft node with its write-ahead log. The library has no client, so the callers run in the leader.</summary>
internal sealed class DotNextRole(string directory)
{
    private readonly ClosedLoop<NotLeaderException> _loop = new();
    private readonly IPEndPoint _address = FreePorts.Take(1)[0];
    private readonly byte[] _value = new byte[Load.ComparedPayload];
    private RaftCluster? _cluster;

    public async Task<Answer> AnswerAsync(Order order) => order.Kind switch
    {
        OrderKind.Listen => new Answer { Address = _address.ToString() },
        OrderKind.Join => new Answer { Leader = await JoinAsync(order.Addresses) },
        OrderKind.Run => new Answer { Result = await _loop.RunAsync(order.Load!, _ => () => _cluster!.ReplicateAsync(_value)) },
        _ => new Answer(),
    };

    private async Task<string?> JoinAsync(ImmutableArray<string> addresses)
    {
        // Long timeouts keep the leader in place while other systems load the machine.
        var configuration = new RaftCluster.TcpConfiguration(_address)
        {
            RequestTimeout = TimeSpan.FromSeconds(3),
            LowerElectionTimeout = 3000,
            UpperElectionTimeout = 6000,
            TransmissionBlockSize = 64 << 10,
            ColdStart = false,
            ConfigurationStorage = null,
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)configuration.ConfigurationStorage!).CreateInitialConfigurationBuilder();
        foreach (string address in addresses)
        {
            members.Add(IPEndPoint.Parse(address));
        }

        members.Build();
        var register = new Register(Directory.CreateDirectory(Path.Combine(directory, "snapshots")));
        await register.RestoreAsync(CancellationToken.None);

        // The default chunk of one page is slower.
        var log = new WriteAheadLog.Options { Location = directory, ChunkSize = 1 << 20 };
        _cluster = new RaftCluster(configuration) { AuditTrail = new WriteAheadLog(log, register) };
        await _cluster.StartAsync(CancellationToken.None);
        return (await _cluster.WaitForLeaderAsync(TimeSpan.FromMinutes(1))).EndPoint.ToString();
    }

    private sealed class Register(DirectoryInfo snapshots) : SimpleStateMachine(snapshots)
    {
        private const int EntriesPerSnapshot = 50_000;

        private byte[] _value = [];

        protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) =>
            _value = await File.ReadAllBytesAsync(snapshotFile.FullName, token);

        protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) => writer.Invoke(_value, token);

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            if (entry.TryGetPayload(out ReadOnlySequence<byte> payload))
            {
                _value = payload.ToArray();
            }

            return new(entry.Index % EntriesPerSnapshot == 0);
        }
    }
}

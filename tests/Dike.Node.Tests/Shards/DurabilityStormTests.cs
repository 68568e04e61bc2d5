using Dike.Node.Groups;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>
/// Groups that do not wait for syncs, while nodes are killed and stopped at random, one, some or all, and lose a disk now and then. Whatever is lost, it is the end of what was answered, only after a majority was in doubt at once;
/// all replicas agree on what is left, nothing is doubled, and no group halts over it.
/// </summary>
public sealed class DurabilityStormTests
{
    private const int Steps = 250;
    private static readonly GroupId Group = new(1);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);
    private readonly NodeStorage[] _disks = [new(), new(), new()];
    private readonly bool[] _wasKilled = new bool[3];
    private readonly List<long> _answered = [];
    private ShardCluster _cluster = null!;
    private long _lastToken;
    private ulong _lastIncarnation = 100;

    // How many of the answered tokens no crash so far may have taken.
    private int _certain;

    public static TheoryData<Durability, int> Runs =>
    [
        .. from durability in new[] { Durability.Buffered, Durability.Memory }
           from seed in Enumerable.Range(1, Tier.Pick(quick: 2, full: 30))
           select (durability, seed),
    ];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Runs))]
    public void Crashes_OfAnyNumberOfNodes_LoseAtMostTheEnd(Durability durability, int seed)
    {
        var random = new DeterministicRandom((ulong)seed, 1);
        Begin(durability, random.Next(2) == 0 ? TimeSpan.FromMilliseconds(100) : TimeSpan.FromMinutes(1));
        for (int step = 0; step < Steps; step++)
        {
            int node = random.Next(3);
            switch (random.Next(24))
            {
                case 0 when IsUp(node):
                    Crash(node);
                    break;
                case 1 when IsUp(node):
                    _wasKilled[node] = false;
                    _cluster.Stop(node);
                    break;
                case 2 when random.Next(6) == 0:
                    Enumerable.Range(0, 3).Where(IsUp).ToList().ForEach(Crash);
                    break;
                case 3 when !IsUp(node) && MayLose(node):
                    // Whoever takes its place knows nothing until it votes.
                    _wasKilled[node] = true;
                    _cluster.Wipe(node, ++_lastIncarnation);
                    break;
                case >= 4 and < 12 when !IsUp(node):
                    _cluster.Start(node);
                    break;
                case 12 or 13:
                    _cluster.Run(random.Next(20));
                    break;
                default:
                    TryAppend();
                    break;
            }

            NoteDoubt();
        }

        Check();
    }

    private void Begin(Durability durability, TimeSpan interval)
    {
        _cluster = new ShardCluster(3, new GroupOptions { SnapshotEverySlots = 16, CheckpointEverySlots = 4 }, node => _disks[node], node => _disks[node])
        {
            Equip = (_, setup) => setup with { Machines = new StateMachineCollection().Add<Ledger>(options => options.Durability = durability), BufferedInterval = interval },
        };
        for (int node = 0; node < 3; node++)
        {
            int at = node;
            _disks[at].Post = input => _cluster.Post(at, input);
            _cluster.Stop(node);
            _cluster.Start(node);
        }

        _cluster.CreateRing("r", 1);
        _cluster.Settle();
    }

    private bool IsUp(int node) => _cluster.IsUp(node);

    /// <summary>Whether the other two are a quorum without it, in the directory as well.</summary>
    private bool MayLose(int node) => Enumerable.Range(0, 3).All(other => other == node
        || new[] { GroupId.Directory, Group }.All(group => _cluster.Find(other, group)?.Log.Members.Role == ReplicaRole.Voter));

    private void Crash(int node)
    {
        NoteDoubt();
        _wasKilled[node] = true;
        _cluster.Crash(node);
    }

    /// <summary>Beyond a minority that may have forgotten something, what was answered is certain no more.</summary>
    private void NoteDoubt()
    {
        int doubtful = Enumerable.Range(0, 3).Count(node => _wasKilled[node] && (!IsUp(node)
            || _cluster.Find(node, Group) is not { Log.Members.Role: ReplicaRole.Voter } replica
            || replica.Log.Replica.Checkpoint(0).State.IsInDoubt));
        _certain = doubtful > 1 ? 0 : _certain;
    }

    private void TryAppend()
    {
        if (_cluster.FindLeader(Group) is >= 0 and int leader
            && _cluster.TryCallAt(leader, _caller.Command(Ledger.Append, ++_lastToken) with { Group = Group.Value }, 4) is { Status: CallStatus.Done })
        {
            _answered.Add(_lastToken);
            _certain++;
        }
    }

    private void Check()
    {
        Enumerable.Range(0, 3).Where(node => !IsUp(node)).ToList().ForEach(_cluster.Start);
        CallResult? read = null;
        _cluster.RunUntil(() => (read = _cluster.CallAt(_cluster.LeaderOf(Group), Calls.Query(Ledger.ReadTokens) with { Group = Group.Value })).Status == CallStatus.Done, $"an answer, {read}");
        long[] tokens = Calls.Values(read!);
        Assert.Equal(tokens.Distinct().Order(), tokens);
        Assert.Empty(_answered.TakeLast(_certain).Except(tokens));
        _cluster.RunUntil(
            () => Enumerable.Range(0, 3).All(node => _cluster.Find(node, Group)?.Log.Members.Role == ReplicaRole.Voter), "all nodes as members");
        _cluster.RunUntil(() => Enumerable.Range(0, 3).Select(node => _cluster.Find(node, Group)!)
            .DistinctBy(replica => (replica.AppliedRing.Applied, replica.View.Chain)).Count() == 1, "the same outcomes everywhere");
        for (int node = 0; node < 3; node++)
        {
            Assert.Null(_cluster.HaltedBy(node, Group));
            Assert.Null(_cluster.Find(node, Group)!.Log.Loop.QuarantineReason);
        }
    }
}

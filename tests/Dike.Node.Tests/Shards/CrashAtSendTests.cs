using Dike.Node.Groups;
using Dike.Node.Tests.Groups;
using Dike.Storage;
using Dike.Storage.Tests.Faults;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>
/// Kills a node of three behind every single frame that leaves one during a scripted run, to another node or to a caller; a run for each. Whatever was answered is there afterwards, once and in its
/// place, and all replicas agree.
/// </summary>
public sealed class CrashAtSendTests
{
    /// <summary>It comes back with all that it has written, also what nobody was told of. In the end all nodes die: what is still known then comes from their disks.</summary>
    [SlowFact]
    public void Crash_BehindEverySend_AllGoOnWithWhatWasAnswered() => TryAll(isThirdAway: false);

    /// <summary>
    /// It loses what it had not synced; and the only other one that has heard of the last commands is gone as well. So each answer rests on what this node had synced before it said a word.
    /// </summary>
    [Fact]
    public void Crash_BehindEverySendWhileTheThirdIsAway_TheTwoKnowWhatWasAnswered() => TryAll(isThirdAway: true);

    private static void TryAll(bool isThirdAway)
    {
        int sends = 0;
        while (new ScriptedRun(sends + 1, isThirdAway).IsKilled())
        {
            sends += Tried.Stride;
        }

        Tried.CrashPoints(sends / Tried.Stride);
        Assert.InRange(sends, 100, 1000);
    }

    /// <summary>Five callers, each of which waits for its answer, ten times.</summary>
    /// <param name="lastSend">Which frame is the last of the node that sends it.</param>
    /// <param name="isThirdAway">Whether a node that does not lead hears nothing from the others, nor they from it.</param>
    private sealed class ScriptedRun(int lastSend, bool isThirdAway)
    {
        private const int Rounds = 10;
        private const int LongestTicks = 20 * ShardCluster.TicksPerSecond;
        private static readonly GroupId Group = new(1);
        private readonly Caller[] _callers = [.. Enumerable.Range(1, 5).Select(nonce => new Caller(DateTime.UnixEpoch.Ticks, (ulong)nonce))];
        private readonly NodeStorage[] _disks = [new(), new(), new()];

        // The token at each place, as far as a caller was told.
        private readonly long?[] _told = new long?[5 * Rounds];
        private int _sends;
        private int? _killed;

        /// <summary>Plays the script and checks what has come of it.</summary>
        /// <returns>Whether a node was killed: otherwise the run has fewer frames.</returns>
        public bool IsKilled()
        {
            var cluster = new ShardCluster(3, new GroupOptions { SnapshotEverySlots = 16 }, node => _disks[node], node => _disks[node]) { LosesUnsynced = isThirdAway };
            for (int node = 0; node < _disks.Length; node++)
            {
                int at = node;
                _disks[at].Post = input => cluster.Post(at, input);
            }

            cluster.CreateRing("r", 1);
            int leader = cluster.LeaderOf(Group);
            int third = (leader + 2) % _disks.Length;
            cluster.Loses = (from, to) => isThirdAway && (from == third || to == third);
            cluster.DiesBehindSend = Dies;
            for (int round = 0; round < Rounds && !(isThirdAway && _killed is not null); round++)
            {
                Append(cluster, round);
                if (!isThirdAway && _killed is { } dead && !cluster.IsUp(dead))
                {
                    cluster.Start(dead);
                }
            }

            cluster.DiesBehindSend = static _ => false;
            cluster.Loses = static (_, _) => false;
            if (_killed is { } killed)
            {
                int[] gone = !isThirdAway ? [0, 1, 2] : killed == third ? [leader] : [_disks.Length - killed - third];
                Check(cluster, gone);
            }

            return _killed is not null;
        }

        private bool Dies(int node)
        {
            if (++_sends != lastSend)
            {
                return false;
            }

            _killed = node;
            _disks[node].IsUnclean = true;
            return true;
        }

        /// <summary>Each caller appends a token and asks the leader, whoever that is, until it is told the token's place; or, if the third is away, until a node is killed.</summary>
        private void Append(ShardCluster cluster, int round)
        {
            var open = _callers.Select((caller, index) => (Token: (round * _callers.Length) + index + 1L, Call: caller.Command(Ledger.Append, (round * _callers.Length) + index + 1) with { Group = Group.Value })).ToList();
            for (int tick = 0; tick < LongestTicks && open.Count > 0 && !(isThirdAway && _killed is not null); tick++)
            {
                int leader = cluster.FindLeader(Group);
                if (leader < 0)
                {
                    cluster.Run(1);
                    continue;
                }

                CallResult?[] answers = cluster.TryCallAllAt(leader, [.. open.Select(one => one.Call)], ticks: 1);
                for (int index = open.Count - 1; index >= 0; index--)
                {
                    if (answers[index] is { Status: CallStatus.Done } answer)
                    {
                        long place = Calls.Value(answer) - 1;
                        Assert.True(place / _callers.Length == round && _told[place] is null, $"killed behind frame {lastSend}: token {open[index].Token} was given place {place}");
                        _told[place] = open[index].Token;
                        open.RemoveAt(index);
                    }
                }
            }

            Assert.True(open.Count == 0 || (isThirdAway && _killed is not null), $"killed behind frame {lastSend}: no answer in round {round}");
        }

        /// <summary>Some nodes die, too; those that are left, or else all, must know everything that was answered.</summary>
        private void Check(ShardCluster cluster, int[] gone)
        {
            Array.ForEach(gone, node => _disks[node].IsUnclean = true);
            Array.ForEach(gone, cluster.Crash);
            Start(cluster, gone.Length == 1 ? gone : []);
            CallResult? read = null;
            cluster.RunUntil(
                () => (read = cluster.CallAt(cluster.LeaderOf(Group), Calls.Query(Ledger.ReadTokens) with { Group = Group.Value })).Status == CallStatus.Done, $"killed behind frame {lastSend}: an answer");
            long[] tokens = Calls.Values(read!);
            Assert.True(
                tokens.Distinct().Count() == tokens.Length && _told.Index().All(told => told.Item is null || tokens.ElementAtOrDefault(told.Index) == told.Item),
                $"killed behind frame {lastSend}: {string.Join(", ", tokens)} instead of {string.Join(", ", _told)}");

            Start(cluster, []);
            cluster.RunUntil(
                () => Enumerable.Range(0, _disks.Length).Select(node => cluster.Find(node, Group))
                    .DistinctBy(replica => (replica?.AppliedRing.Applied, replica?.View.Chain)).Count() == 1,
                $"killed behind frame {lastSend}: equal replicas");
        }

        private void Start(ShardCluster cluster, int[] butNot) =>
            Enumerable.Range(0, _disks.Length).Except(butNot).Where(node => !cluster.IsUp(node)).ToList().ForEach(cluster.Start);
    }
}

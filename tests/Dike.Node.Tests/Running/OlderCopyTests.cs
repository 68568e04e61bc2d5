using Dike.Storage.Tests.Faults;

namespace Dike.Node.Tests.Running;

/// <summary>
/// A single file of a node is put back as it was some time ago, and what it says fits together: the node cannot know by itself that it has forgotten something. The others must, and go on with what
/// they have answered.
/// </summary>
public sealed class OlderCopyTests
{
    private const int HasNewMembers = 2408;
    private const int Adds = 4;
    private static readonly DikeCallOptions Hasty = new() { Timeout = TimeSpan.FromMilliseconds(500) };

    /// <summary>It would count its starts anew, and so pass for one that the others have seen before.</summary>
    [Fact]
    public async Task Start_OlderIdentity_IsRefusedByTheOthersWhoGoOn()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await AddAsync(cluster, after: 0);
        string identity = Path.Combine(cluster.DirectoryOf(2), "identity.dike");
        byte[] older = await File.ReadAllBytesAsync(identity);
        await Eventually.TrueAsync(() => IsSeen(starts: 1), "the first start");
        await cluster.AbortNodeAsync(2);
        await cluster.StartNodeAsync(2);
        await Eventually.TrueAsync(() => IsSeen(starts: 2), "the second start");
        await cluster.AbortNodeAsync(2);
        await File.WriteAllBytesAsync(identity, older);

        await cluster.StartNodeAsync(2);

        await Eventually.TrueAsync(() => cluster.Logs[..2].All(log => log.Lines.Any(line => line.Text.Contains("its data directory is an old copy", StringComparison.Ordinal))), "the refusal by both");
        await AddAsync(cluster, after: Adds);
        Tried.Damages(1);

        bool IsSeen(int starts) => cluster.Logs[..2].All(log => log.Lines.Count(line => line.EventId == 2300 && line.Text.Contains("node-2 is up", StringComparison.Ordinal)) >= starts);
    }

    /// <summary>
    /// The third was away while the leader and this node answered, and now this one has forgotten it. Were its vote still counted, those two could lead without what was answered.
    /// </summary>
    [SlowFact]
    public async Task Start_OlderJournalWhileTheThirdWasAway_NothingAnsweredIsForgotten()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await AddAsync(cluster, after: 0);
        int leader = await cluster.LeaderOfAsync("Tally", 0);
        int forgetful = (leader + 1) % 3;
        int away = (leader + 2) % 3;
        string journal = Path.Combine(cluster.DirectoryOf(forgetful), "journal", "0000000001.segment");
        await cluster.StopNodeAsync(forgetful);
        byte[] older = await File.ReadAllBytesAsync(journal);
        await cluster.StartNodeAsync(forgetful);
        await cluster.RequireEqualReplicasAsync("the copy");
        await cluster.StopNodeAsync(away);
        await AddAsync(cluster, after: Adds);
        await cluster.AbortNodeAsync(forgetful);
        await File.WriteAllBytesAsync(journal, older);
        int lines = cluster.Logs[forgetful].Lines.Count;

        await cluster.StartNodeAsync(forgetful);

        await Eventually.GetAsync(async () => GivesUpVote(cluster.Logs[forgetful].Lines.Skip(lines)) || await KnowsAllAsync(cluster), isSafe => isSafe, "the end of its vote, or all that was answered");
        await cluster.StartNodeAsync(away);
        await AddAsync(cluster, after: 2 * Adds);
        await cluster.RequireEqualReplicasAsync("the end");
        Tried.Damages(1);
    }

    private static bool GivesUpVote(IEnumerable<LogLine> lines) =>
        lines.Any(line => line.EventId == HasNewMembers && line.Text.Contains("group 1 ", StringComparison.Ordinal) && line.Text.Contains("Learner", StringComparison.Ordinal));

    private static async Task<bool> KnowsAllAsync(TestCluster cluster)
    {
        try
        {
            Assert.Equal(2 * Adds, await cluster.Client.Tally("k", Hasty).ReadAsync());
            return true;
        }
        catch (DikeException)
        {
            // Nobody leads without the third.
            return false;
        }
    }

    private static async Task AddAsync(TestCluster cluster, long after)
    {
        for (int add = 1; add <= Adds; add++)
        {
            Assert.Equal(after + add, await cluster.Client.Tally("k").AddAsync(1));
        }
    }
}

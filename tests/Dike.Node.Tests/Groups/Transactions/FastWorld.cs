using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;
using static Dike.Node.Tests.Groups.Transactions.Transact;

namespace Dike.Node.Tests.Groups.Transactions;

/// <summary>Three groups that use attempts and last agents.</summary>
public abstract class FastWorld
{
    protected FastWorld()
    {
        World = new GroupWorld(1, new GroupOptions { ClusterLevel = () => FeatureLevels.Floor }, 3, 3, 1);
        Client = World.Groups[0].NewCaller();
        Array.ForEach(["1z", "2z", "3z"], key => World.Call(Client.Command(Ledger.Add, 1, key)));
    }

    private protected GroupWorld World { get; }

    private protected Caller Client { get; }

    private protected Call Append(long token, params string[] keys) => Client.Send([.. keys.Select(key => Step(Ledger.Append, key, token))]);

    /// <summary>Adds 1 to the first key, 2 to the second and so on, and returns their sums.</summary>
    private protected Call AddWithValues(params string[] keys) => Client.Send(
        Begin([.. keys.Select((key, index) => Step(Ledger.Add, key, index + 1))]) with { Kind = SystemCommandKind.BeginWithValues }, keys[0]);

    private protected static long[] ValuesOf(CallResult result) =>
        [.. result.Value.ToArray().Chunk(sizeof(int) + sizeof(long)).Select(value => BitConverter.ToInt64(value, sizeof(int)))];

    private protected TransactionTable TableOf(string key) => World.Of(key).Leader!.Core.AppliedRing.Transactions;

    private protected Letter AwaitLetter(Predicate<Letter> matches)
    {
        World.RunUntil(() => World.Letters.Exists(matches));
        return World.Letters.Find(matches)!;
    }

    private protected void RestartFromSnapshots(string key)
    {
        GroupHarness group = World.Of(key);
        group.RunUntil(() => group.Nodes.All(node => node.Core.AppliedRing.Applied == group.Leader!.Core.Log.Replica.Last));
        Assert.All(group.Nodes, node => Assert.Null(node.TakeSnapshot()));
        group.RunUntil(() => group.Nodes.All(node => node.Core.Log.Replica.Snapshot?.Slot == node.Core.AppliedRing.Applied));
        Array.ForEach(group.Nodes, group.Crash);
        Array.ForEach(group.Nodes, group.Start);
    }

    private protected void AssertEndsWith(long[] tokens, params string[] keys)
    {
        World.Holds = World.Loses = _ => false;
        World.RunUntil(() => World.IsQuiet);
        Assert.All(keys, key => Assert.Equal(tokens, World.Tokens(key)));
    }
}

using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;
using static Dike.Node.Tests.Groups.Poison.PoisonTests;

namespace Dike.Node.Tests.Groups.Poison;

/// <summary>A slot is skipped only if no replica has applied it.</summary>
public sealed class SkipPollTests
{
    private GroupHarness _harness = null!;
    private Slot _slot;

    public SkipPollTests() => Withdraw(FeatureLevels.Newest);

    /// <summary>The replica that may order a skip.</summary>
    private HarnessNode Asked => _harness.Leader ?? _harness.Nodes.First(node => node.IsUp);

    private long Balance => Calls.Value(_harness.CallLeader(Calls.Query(Ledger.Read)));

    [Fact]
    public void AppliedByTheLeader_IsRefused()
    {
        HarnessNode leader = _harness.ElectLeader();

        Assert.Contains($"Node '{leader.Name}' has applied slot {_slot}", leader.Skip(_slot), StringComparison.Ordinal);
        Assert.Equal(70, Balance);
    }

    [Fact]
    public void AppliedByAnotherMember_IsRefused()
    {
        HarnessNode survivor = _harness.ElectLeader();
        _harness.Isolate(survivor);
        HarnessNode[] others = [.. _harness.Nodes.Where(node => node != survivor)];
        Quarantine(others);
        HarnessNode asked = others.FirstOrDefault(node => node.Core.IsLeader) ?? others[0];

        Assert.Null(asked.Skip(_slot));
        _harness.HealAll();

        Assert.Contains($"Node '{survivor.Name}' has applied", RefusalAt(asked), StringComparison.Ordinal);
        Array.ForEach(others, node => node.Retry(_slot));
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.AppliedRing.Applied >= _slot));
        Assert.Equal(70, Balance);
    }

    [Fact]
    public void MemberIsDown_IsRefused_UntilItIsBackOrGivenUp()
    {
        HarnessNode away = _harness.ElectLeader();
        _harness.Crash(away);
        Quarantine([.. _harness.Nodes.Where(node => node != away)]);
        HarnessNode asked = Asked;

        Assert.Null(asked.Skip(_slot));
        Assert.Contains($"node '{away.Name}', which may have applied it", RefusalAt(asked), StringComparison.Ordinal);

        asked.GiveUp(away.Id);
        Assert.Null(asked.Skip(_slot));
        _harness.RunUntil(() => asked.Core.AppliedRing.Applied > _slot);
        Assert.Equal(100, Balance);
    }

    [Fact]
    public void QuarantinedEverywhere_IsSkipped_AlsoAfterRestarts()
    {
        Quarantine(_harness.Nodes);

        Assert.Null(Asked.Skip(_slot));
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.AppliedRing.Applied > _slot));

        Assert.Equal(100, Balance);
        RestartAll();
        Assert.Equal(100, Balance);
        _harness.HashOfAll();
    }

    [Fact]
    public void RetryWhileTheSkipTravels_AppliesNothing()
    {
        Quarantine(_harness.Nodes);
        HarnessNode asked = Asked;
        HarnessNode[] others = [.. _harness.Nodes.Where(node => node != asked)];
        _harness.Isolate(others[1]);
        Assert.Null(asked.Skip(_slot));
        _harness.Settle();

        Assert.Null(others[0].Retry(_slot));
        _harness.Settle();

        Assert.Equal(_slot.Value - 1, others[0].Core.AppliedRing.Applied.Value);
        _harness.HealAll();
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.AppliedRing.Applied > _slot));
        Assert.Equal(100, Balance);
        _harness.HashOfAll();
    }

    [Fact]
    public void RetryAfterARefusal_AppliesTheSlot()
    {
        Quarantine(_harness.Nodes);
        HarnessNode asked = Asked;
        _harness.Crash(_harness.Nodes.First(node => node != asked));
        Assert.Null(asked.Skip(_slot));
        RefusalAt(asked);

        Assert.Null(asked.Retry(_slot));

        _harness.RunUntil(() => asked.Core.AppliedRing.Applied >= _slot);
        Assert.Equal(70, Balance);
    }

    /// <summary>Release 0.6 skips without a question, and its logs may hold the skip of a command that does no harm.</summary>
    [Fact]
    public void SkipInTheUndecidedEndOfAStoredLog_KeepsItsResult()
    {
        Withdraw(FeatureLevels.AgreedSkips - 1);
        Quarantine(_harness.Nodes);
        HarnessNode asked = Asked;
        Assert.Null(asked.Skip(_slot));
        _harness.RunUntil(() => _harness.Nodes.All(node => node.Core.AppliedRing.Applied > _slot));
        Assert.Contains(_harness.Nodes.Select(node => node.Recovered), log => log.Decided >= _slot && log.Log.Any(
            batch => batch.First > log.Decided && BatchCodec.SkippedSlot(batch) == _slot));

        RestartAll();

        Assert.Equal(100, Balance);
        _harness.HashOfAll();
    }

    [Fact]
    public void BelowTheLevel_AReplicaThatHasAppliedIt_Halts()
    {
        Withdraw(FeatureLevels.AgreedSkips - 1);
        HarnessNode survivor = _harness.ElectLeader();
        _harness.Isolate(survivor);
        HarnessNode[] others = [.. _harness.Nodes.Where(node => node != survivor)];
        Quarantine(others);
        Assert.Null((others.FirstOrDefault(node => node.Core.IsLeader) ?? others[0]).Skip(_slot));
        _harness.RunUntil(() => others.All(node => node.Core.AppliedRing.Applied > _slot));

        _harness.HealAll();

        Assert.Contains("dike reseed", Assert.Throws<GroupHaltedException>(() => _harness.RunUntil(() => false)).Message, StringComparison.Ordinal);
    }

    private void Withdraw(int level)
    {
        _harness = new GroupHarness(3, options: new GroupOptions { ClusterLevel = () => level });
        Caller caller = _harness.NewCaller();
        _harness.CallLeader(caller.Command(Ledger.Add, 100));
        _slot = new(_harness.CallLeader(caller.Command(Ledger.Add, -30)).Slot);

        // A node stores that a slot is decided only with a later one.
        _harness.CallLeader(caller.Command(Ledger.Add, 0));
        ApplyEverywhere(_harness);
    }

    private void Quarantine(HarnessNode[] nodes) => Array.ForEach(nodes, node => Kill(_harness, node, _slot));

    private void RestartAll()
    {
        Array.ForEach(_harness.Nodes, _harness.Crash);
        Array.ForEach(_harness.Nodes, _harness.Start);
    }

    private string RefusalAt(HarnessNode node)
    {
        _harness.RunUntil(() => node.Core.Log.Orders.See(_slot).Refusal is not null);
        return node.Core.Log.Orders.See(_slot).Refusal!;
    }
}

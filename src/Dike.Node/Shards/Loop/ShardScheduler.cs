using Dike.Node.Groups;

namespace Dike.Node.Shards;

/// <summary>Lends groups to the apply shards, holds their inputs meanwhile, and notices a blocked shard. Runs within the loop's turns.</summary>
internal sealed class ShardScheduler(ShardSetup setup, GroupTable groups, NodeControl control, SpaceWatch space, Action<ShardInput, Moment> handle)
{
    private readonly int _blockedAfterTicks = setup.GroupOptions.Paxos.ElectionTimeoutTicks * (1 + (int)(setup.Grace / setup.ElectionTimeout));
    private List<HeldInput> _spare = [];
    private Moment _now;

    /// <summary>Keeps a request until its busy group is free, or refuses it.</summary>
    public void Hold(GroupHost host, ShardInput request, in Moment now)
    {
        ApplyShard shard = host.Loan!.Shard;
        var held = new HeldInput(request, null, now.MonotonicMs);
        if (shard.IsBlocked && TryRefuse(host, held, now.MonotonicMs))
        {
            return;
        }

        bool isFull = shard.Held.Count >= setup.GroupOptions.MaxInFlight || shard.Held.Bytes >= setup.Budgets.QueuedCalls;
        if (isFull && request is CallReceived { Call.Poll: null } call)
        {
            string limit = $"{shard.Held.Count} calls with {shard.Held.Bytes} bytes wait for shard {shard.Index} of this node. "
                + $"The limits are Dike:Limits:MaxInFlight and {setup.Budgets.QueuedCalls} bytes.";
            Answers.SendAndCount(setup.Identity.Name, call.Ticket, Answer.Overloaded(call.Ticket, limit));
            return;
        }

        Count(shard, request, 1);
        host.Loan.Held.Add(held);
    }

    public void RoundEnded(ApplyShard shard, in Moment now)
    {
        TakeBack(shard);
        if (shard.IsBlocked)
        {
            shard.IsBlocked = false;
            control.MarkChanged();
            foreach (GroupHost host in GroupsOf(shard))
            {
                Replay(host, now);
                control.Liveness.Reconnect(host, now);
            }
        }
        else
        {
            foreach (GroupHost host in shard.Lent)
            {
                Replay(host, now);
            }
        }

        shard.Lent.Clear();
    }

    /// <summary>Call after the turn's outputs have left, because the groups of a blocked shard take no part in turns.</summary>
    public void Tick(long nowMs)
    {
        foreach (ApplyShard shard in setup.Shards)
        {
            if (shard.IsBlocked)
            {
                Array.ForEach(GroupsOf(shard), host => Shed(host, nowMs));
            }
            else if (shard.Lent.Count > 0 && shard.Tick(_blockedAfterTicks))
            {
                shard.IsBlocked = true;
                control.MarkChanged();
                ReferPolls(shard);
            }
        }
    }

    /// <summary>Gives each idle shard its next round. The last thing in a turn.</summary>
    public void EndTurn(in Moment now)
    {
        _now = now;
        foreach (ApplyShard shard in setup.Shards)
        {
            if (shard.Lent.Count == 0 && Lend(shard))
            {
                setup.RunShard(shard);
            }
        }
    }

    /// <summary>The shards' threads have ended. Finishes the steps that are half done, and drops what is held.</summary>
    public void End()
    {
        foreach (GroupHost host in groups.All)
        {
            host.EndWaitForShard();
        }

        foreach (ApplyShard shard in setup.Shards)
        {
            shard.IsBlocked = false;
            do
            {
                TakeBack(shard);
                shard.Lent.Clear();
            }
            while (Lend(shard));
        }
    }

    private static void Count(ApplyShard shard, ShardInput? request, int sign)
    {
        if (request is CallReceived { Call: { Poll: null } call })
        {
            shard.Held = (shard.Held.Count + sign, shard.Held.Bytes + (sign * call.Arguments.Length));
        }
    }

    private GroupHost[] GroupsOf(ApplyShard shard) => [.. groups.All.Where(host => host.Loan?.Shard == shard)];

    private void ReferPolls(ApplyShard shard) => setup.Polls?.Refer(group => groups.Find(group)?.Loan?.Shard == shard, shard.BlockedReason);

    private bool Lend(ApplyShard shard)
    {
        foreach (GroupHost host in shard.Waiting)
        {
            host.Loan!.IsWaiting = false;
            if (!host.IsHalted && !host.CanWaitForShard(_now.MonotonicMs))
            {
                host.Lend(runsTimers: space.Of(host) is null);
                shard.Lent.Add(host);
            }
        }

        shard.Waiting.Clear();
        shard.Begin(_now);
        return shard.Lent.Count > 0;
    }

    private void TakeBack(ApplyShard shard)
    {
        shard.Run();
        foreach (GroupHost host in shard.Lent)
        {
            host.TakeBack();
            groups.CountApplied(host.Core.AppliedRing.Applied.Value - host.AppliedWhenLent.Value);
        }
    }

    /// <summary>An input may make the group busy again. The rest is then held anew, after whatever that input has left to do.</summary>
    private void Replay(GroupHost host, in Moment now)
    {
        GroupLoan loan = host.Loan!;
        (_spare, loan.Held) = (loan.Held, _spare);
        foreach (HeldInput held in _spare)
        {
            if (host.IsBusy)
            {
                loan.Held.Add(held);
            }
            else if (held.Request is { } request)
            {
                Count(loan.Shard, request, -1);
                handle(request, now);
            }
            else
            {
                held.Action!(now);
            }
        }

        _spare.Clear();
        if (loan.OwesTick)
        {
            host.Tick(now);
        }
    }

    private void Shed(GroupHost host, long nowMs) => host.Loan!.Held.RemoveAll(held =>
    {
        bool isRefused = held.Request is not null && TryRefuse(host, held, nowMs);
        Count(host.Loan.Shard, held.Request, isRefused ? -1 : 0);
        return isRefused;
    });

    /// <summary>A call waits for a blocked shard as long as no other node can serve it.</summary>
    private bool TryRefuse(GroupHost host, in HeldInput held, long nowMs)
    {
        string? leader = control.LeaderOf(host.Description.Group.Value);
        if (leader is null && held.Request is CallReceived { Call.Poll: null } call && nowMs - held.SinceMs < call.Call.TimeoutMs)
        {
            return false;
        }

        GroupRequests.Refuse(held.Request!, leader, host.Loan!.Shard.BlockedReason);
        return true;
    }
}

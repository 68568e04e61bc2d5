using Dike.Node.Groups;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>Runs effects off the shard's thread. Both methods return at once.</summary>
internal interface IEffectRunner
{
    /// <summary>Posts <see cref="EffectEnded"/> in the end, unless the attempt is cancelled.</summary>
    void Run(GroupId group, WorkAttempt attempt);

    void Cancel(WorkAttempt attempt);
}

internal sealed record AttemptIsReady(GroupId Group, EffectAttempt Attempt) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => core.AttemptIsReady(Attempt, now);
}

internal sealed record EffectEnded(GroupId Group, WorkAttempt Attempt, AttemptOutcome Outcome) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => core.EffectEnded(Attempt, Outcome, now, outputs);
}

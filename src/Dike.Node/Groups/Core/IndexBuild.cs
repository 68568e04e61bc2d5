using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>Builds a replica's indexes, one slice in each turn, so that commands run in between.</summary>
internal sealed class IndexBuild(AppliedRing applier, Leadership leadership, GroupDeploy deploy, GroupSnapshots snapshots)
{
    /// <summary>After a lack of memory or disk space. Each attempt on an apply shard causes the next turn, so without a rest it would spin.</summary>
    private const int RestTurns = 4;

    private int _rest;

    /// <summary>A replica that waits for a deploy builds nothing before the copy, because the next snapshot replaces its state.</summary>
    public bool IsBusy => applier.States.Indexes is { IsBuilding: true } && (leadership.StoppedReason is null || deploy.IsFollowingSets);

    public bool IsProgressing => IsBusy && _rest == 0;

    /// <inheritdoc cref="IndexTable.Percent"/>
    public int Percent => IsBusy ? applier.States.Indexes!.Percent : 100;

    public void EndTurn(GroupOutputs outputs)
    {
        if (_rest > 0)
        {
            _rest--;
            return;
        }

        if (!IsBusy || outputs.AppliesLater || outputs.Defer())
        {
            return;
        }

        if (applier.States.Indexes!.BuildSlice())
        {
            snapshots.AskForTurn(outputs);
        }
        else if (IsBusy)
        {
            _rest = RestTurns;
        }
    }
}

namespace Dike.Node.Groups;

/// <summary>What the <see cref="ApplyLoop"/> needs of a group's snapshots, which are a layer above it.</summary>
internal interface IApplySnapshots
{
    /// <summary>Begins a snapshot that is due at the applied slot.</summary>
    void Take(GroupOutputs outputs);

    /// <summary>Has another turn follow this one.</summary>
    void AskForTurn(GroupOutputs outputs);
}

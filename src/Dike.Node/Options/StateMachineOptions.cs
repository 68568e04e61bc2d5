namespace Dike.Node;

/// <summary>How this node runs the groups of one state-machine class. Nodes may differ, as they do while a setting is being changed: each answers for its own disk.</summary>
public sealed class StateMachineOptions
{
    /// <summary>What a command has survived when its caller is answered. Default: <see cref="Durability.Synced"/>.</summary>
    public Durability Durability { get; set; }

    /// <summary>
    /// The <c>ContractHash</c> of a build that may start although the node's data was written under a contract that does not fit it. Whatever is stored of the changed parts is then misread, or halts its
    /// group. It is needed for one start; write the hash out, as the refusal gives it, so that it does not excuse the next change. Default: none.
    /// </summary>
    public string? AcceptedContract { get; set; }
}

using System.Diagnostics;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>A handler that threw for a call that this node holds.</summary>
internal sealed record FailedHandler(MachineContract Machine, uint Method, string Key, Slot Slot, Exception Error)
{
    /// <summary>The trace of the call, or null.</summary>
    public ActivityContext? Trace { get; init; }
}

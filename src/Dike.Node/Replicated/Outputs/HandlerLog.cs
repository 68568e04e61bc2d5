using System.Diagnostics;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>What one run of a command or query has logged.</summary>
internal sealed record HandlerLog(MachineContract Machine, uint Method, string Key, Slot Slot, IReadOnlyList<HandlerLine> Lines)
{
    /// <summary>The trace of the call, or null.</summary>
    public ActivityContext? Trace { get; init; }
}

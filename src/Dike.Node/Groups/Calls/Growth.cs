using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Which calls a group refuses while memory is full. No handler may run before the log, so only keys and sizes can tell.</summary>
internal static class Growth
{
    /// <inheritdoc cref="StepGrowth.SmallBytes"/>
    public const int SmallBytes = StepGrowth.SmallBytes;

    /// <summary>A guess, because the end depends on deletes or an operator.</summary>
    private const long RetryTicks = 5 * TimeSpan.TicksPerSecond;

    public static bool IsLikely(Call call, SystemCommand? system, AppliedRing applier, MemoryPressure pressure)
    {
        bool isCritical = pressure == MemoryPressure.Critical;
        if (isCritical && call.Extras is { IsClaim: true })
        {
            return true;
        }

        // Only its earlier runs tell what a procedure does. Its limits bound what the first one can add.
        if (system is null && applier.Contract.FindProcedure(call.Method) is not null)
        {
            bool isKeeping = isCritical && applier.Keepers.Keeps(call.Method);
            return applier.Keepers.Grows(call.Method) || isKeeping || call.Arguments.Length > SmallBytes;
        }

        if (CallCheck.CommandsOf(call, system).Any(command => applier.Contract.FindProcedure(command.Method) is not null))
        {
            return true;
        }

        bool mayDelete = system is null && !applier.Keepers.Contains(call.Method);
        int allowedBytes = isCritical && !mayDelete ? 0 : SmallBytes;
        return CallCheck.CommandsOf(call, system).Any(command => command.Arguments.Length > allowedBytes || !applier.States.Contains(command.Key));
    }

    /// <summary>A participant votes against its transaction, because a coordinator passes on the reason of a vote only.</summary>
    public static CallResult Refuse(CallTicket ticket, Call call, string reason) => call.Purpose is CallPurpose.Application or CallPurpose.Transaction
        ? Answer.Overloaded(ticket, reason) with { Code = CallResult.FullCode, Slot = RetryTicks }
        : Answer.Of(ticket, StoredResult.Aborted(Slot.None, reason) with { Code = CallResult.FullCode });
}

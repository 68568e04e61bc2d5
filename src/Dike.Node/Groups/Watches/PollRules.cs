using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>What wakes a poll, and what it is told.</summary>
internal static class PollRules
{
    /// <summary>Whether a change of any key of the partition wakes it.</summary>
    public static bool WatchesPartition(Call call, MachineContract contract) =>
        contract.Scope == StateScope.Partition || call.Scan is { IsForKey: false };

    /// <summary>The answer to a poll whose query has succeeded, or null if it stays parked.</summary>
    /// <param name="call">The poll.</param>
    /// <param name="result">The query's result, with its hash as the message.</param>
    /// <param name="isDue">Whether its wait is over, so that it must be answered.</param>
    public static CallResult? AnswerTo(Call call, CallResult result, bool isDue) =>
        result.Message != call.Poll!.Seen && (isDue || !OnlyMovesCursor(call, result)) ? result
        : isDue ? result with { Code = Poll.UnchangedCode, Value = default }
        : null;

    /// <summary>If that were news, the reader of a quiet key would poll as fast as other keys publish.</summary>
    private static bool OnlyMovesCursor(Call call, CallResult result) => call.Scan?.Kind == ScanKind.KeyEvents
        && EventPage.IsEmptyFrom(Payloads.Decode(call.Arguments, EventRange.Read).After, result.Value.Span);
}

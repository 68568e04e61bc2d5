using Dike.Node.Replicated;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Groups;

/// <summary>Compares a call with the machine's contract and the limits, before anything is proposed: what is wrong with a call alone never gets a slot.</summary>
internal static class CallCheck
{
    /// <summary>Why the call does not fit, or null.</summary>
    public static string? Mismatch(Call call, MachineContract contract, GroupOptions options, SystemCommand? decoded = null)
    {
        if (call.Machine != contract.Name)
        {
            return $"The call is for the machine '{call.Machine}', the group runs '{contract.Name}'.";
        }

        if (call.Scan is { IsAboutUnique: true } unique)
        {
            return UniqueQuestion.TryRead(call.Arguments.Span, unique.Kind) is null ? "The call is no question about unique values." : null;
        }

        if (call.Scan is { NamesMethod: false })
        {
            return call.Scan.ReadsEvents && !EventRange.IsValid(call.Arguments.Span) ? EventRange.Refusal : null;
        }

        if ((call.Poll is not null || call.Scan is not null) && contract.Find(call.Method) is { IsProcedure: true } procedure)
        {
            return $"{contract.Name}.{procedure.Name} is a procedure, which can neither be watched nor run for many keys. Call it, or use a query.";
        }

        return call.Purpose != CallPurpose.Application
            ? MismatchOfSystem(call, contract, options, decoded)
            : MismatchOfMethod((call.Method, call.IsQuery, call.Arguments), contract, options, isDelivered: false)
                ?? KeyRing.Invalid(call.Key) ?? (call.IsQuery ? null : InvalidId(call));
    }

    private static string? MismatchOfMethod(
        (uint Method, bool IsQuery, ReadOnlyMemory<byte> Arguments) call, MachineContract contract, GroupOptions options, bool isDelivered)
    {
        if (contract.Find(call.Method) is not { } method)
        {
            return $"The machine '{contract.Name}' has no method with the number {call.Method:x8} on this node.";
        }

        if (method.IsEffect || (method.IsInternal && !isDelivered && !WorkflowCatalog.IsRetentionOrder(method, call.Arguments.Span)))
        {
            return $"{contract.Name}.{method.Name} is {(method.IsEffect ? "an effect" : "an internal command")}, which clients cannot call.";
        }

        if (method.IsQuery != call.IsQuery)
        {
            return $"{contract.Name}.{method.Name} is a {(method.IsQuery ? "query" : "command")}, the call sends it as a {(call.IsQuery ? "query" : "command")}.";
        }

        if (call.Arguments.Length > options.MaxCommandBytes)
        {
            return $"The arguments of {contract.Name}.{method.Name} take {call.Arguments.Length} bytes, at most {options.MaxCommandBytes} are allowed.";
        }

        if (contract.Check(call.Method, call.Arguments.Span) == Fit.No)
        {
            // In the log they would be refused by this build and might be applied by a later one.
            return $"The arguments are not those of {contract.Name}.{method.Name}{method.Signature} on this node: one is null that may not be, or the caller has another contract.";
        }

        return null;
    }

    /// <summary>Why a command or query that <see cref="Mismatch"/> has passed is not for this partition, or null.</summary>
    public static string? ForeignKey(Call call, AppliedRing applier)
    {
        GroupDescription group = applier.Description;

        // A query to all partitions names one placeholder key in each.
        bool hasOwnKey = call is { Purpose: CallPurpose.Application, Scan: null } and not { IsQuery: true, Key: "*" };
        if (group.Partitions == 1 || !hasOwnKey || applier.Contract.Scope != StateScope.Key)
        {
            return null;
        }

        int partition = KeyRing.PartitionOf(call.Key, group.Partitions);
        return partition == group.Partition
            ? null
            : $"The key '{ErrorText.ShortKey(call.Key)}' belongs to partition {partition} of ring '{group.Ring}', "
                + $"not to partition {group.Partition}.";
    }

    /// <summary>The commands that a call has this group run: itself, or those of its part of a transaction.</summary>
    public static IEnumerable<Call> CommandsOf(Call call, SystemCommand? decoded) => decoded is null
        ? [call]
        : call.Extras is { IsClaim: true } ? []
        : decoded.OwnSteps.Select(step => call with { Method = step.Method, Key = step.Key, Arguments = step.Arguments });

    /// <summary>Null if the call is for the machine, or its bytes are no system command. <see cref="Mismatch"/> then says why.</summary>
    public static SystemCommand? TryDecode(Call call)
    {
        try
        {
            return call.Purpose == CallPurpose.Application ? null : SystemCommands.Decode(call.Arguments.Span);
        }
        catch (InvalidFrameException)
        {
            return null;
        }
    }

    private static string? MismatchOfSystem(Call call, MachineContract contract, GroupOptions options, SystemCommand? message)
    {
        bool isDelivery = call.Purpose is CallPurpose.Messages or CallPurpose.Results;
        if (call.Arguments.Length > options.MaxCommandBytes)
        {
            return isDelivery
                ? $"A message takes {call.Arguments.Length} bytes. Raise Dike:Limits:MaxCommandBytes, which is {options.MaxCommandBytes}."
                : $"The commands of the transaction take {call.Arguments.Length} bytes, at most {options.MaxCommandBytes} are allowed.";
        }

        try
        {
            message ??= SystemCommands.Decode(call.Arguments.Span);
            if (call.IsQuery ? message is not AskCoordinator : !message.IsCallable)
            {
                return $"A message of kind {message.Kind} is not sent as a {(call.IsQuery ? "query" : "command")}.";
            }

            // The authorizer has judged the parts, so a caller can claim keys only where it may write.
            if (call.Extras is { IsClaim: true } && !HasPartOf(message, contract.Name))
            {
                return $"The transaction claims an idempotency key at the machine '{call.Machine}', and has no command of it.";
            }
        }
        catch (InvalidFrameException error)
        {
            return $"The call has the number of transactions and is none: {error.Message}.";
        }

        foreach (TransactionStep step in call.Extras is { IsClaim: true } ? [] : message.OwnSteps)
        {
            if ((MismatchOfMethod((step.Method, false, step.Arguments), contract, options, isDelivery) ?? KeyRing.Invalid(step.Key)) is { } reason)
            {
                return reason;
            }

            if (!isDelivery && contract.Find(step.Method) is { IsProcedure: true } procedure)
            {
                return $"{contract.Name}.{procedure.Name} is a procedure, which cannot be part of a transaction. Send it by itself.";
            }
        }

        if (message is ReleaseResults)
        {
            return Sessionless.Is(call.CommandId) && call.Extras?.IdempotencyKey is null ? null : "A release has no session or idempotency key.";
        }

        bool needsNoSession = call.Extras is { IsClaim: true }
            ? Sessionless.Is(call.CommandId)
            : call.CommandId == SystemCommands.SessionlessIdOf(message);
        return call.IsQuery || (call.CommandId.Sequence > 0 && needsNoSession) ? null : InvalidId(call);
    }

    private static bool HasPartOf(SystemCommand command, string machine) =>
        command is BeginTransaction begin && begin.Parts.Any(part => part.Address.Machine == machine);

    private static string? InvalidId(Call call) => call.CommandId is { SessionStart: >= 1, Sequence: >= 1 }
        ? null
        : $"The command has the id {call.CommandId}: session start and sequence must be 1 or more.";
}

using System.Buffers;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Runs all parts of a transaction, and the claims of their unique values, as the steps of one entry. It locks nothing.</summary>
internal static class SingleEntryCommits
{
    /// <summary>The ring of a part, if it is open and has all its keys in this log.</summary>
    public static AppliedRing? FindRing(AppliedRing own, GroupAddress address) =>
        own.Rings.OfRing(address.Ring) is { Description.Partitions: 1, IsClosed: false } ring && ring.Contract.Name == address.Machine ? ring : null;

    /// <returns>What it comes to. Null if it has left no trace, and must take the ordered path.</returns>
    /// <exception cref="GroupHaltedException">As for any command.</exception>
    public static StoredResult? TryRun(BeginTransaction begin, in LogEntry entry, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        var wait = WaitId.OfWaiter(context.Waiter?.Slot ?? context.At.Slot);
        if (!CanRun(begin, context))
        {
            applier.Commands.Waits.End(wait);
            return null;
        }

        StepRunner steps = applier.Commands.Steps;
        ArrayBufferWriter<byte>? values = begin.WantsValues ? new() : null;
        steps.Begin(entry, held: null, context);
        for (int part = 0; part < begin.Parts.Length && !steps.HasStopped; part++)
        {
            RingSteps ring = steps.Enter(part == 0 ? applier : FindRing(applier, begin.Parts[part].Address)!)!;
            for (int step = 0; step < begin.Parts[part].Steps.Length && !steps.HasStopped; step++)
            {
                Run(steps, ring, begin.Parts[part].Steps[step], values);
            }
        }

        StoredResult? result = steps.TryCommit() ? StoredResult.Done(steps.Slot, values?.WrittenMemory ?? default)
            : steps.NeedsClaimCalls ? null
            : steps.Refusal;
        Obstacle? obstacle = steps.Obstacle;
        steps.End();

        // On the ordered path it would lock keys itself, and the transactions behind it would follow it there for as long as a key is busy.
        if (obstacle is { IsLock: true } && begin.Plan is SingleEntry)
        {
            applier.Commands.Waits.Add(wait, obstacle, context.At.LogTime);
            return applier.TransactionRunner.Enqueue(entry, context.At, context.Waiter);
        }

        applier.Commands.Waits.End(wait);
        return result;
    }

    /// <summary>A deploy converts only the first part of a waiting transaction. The ordered path converts the others on their way.</summary>
    private static bool CanRun(BeginTransaction begin, in SystemContext context)
    {
        for (int part = 1; part < begin.Parts.Length; part++)
        {
            if (FindRing(context.AppliedRing, begin.Parts[part].Address) is not { } ring || context.Waiter?.Slot < ring.Tables.Revision.Since)
            {
                return false;
            }
        }

        return true;
    }

    private static void Run(StepRunner steps, RingSteps ring, TransactionStep step, ArrayBufferWriter<byte>? values)
    {
        MachineContract machine = ring.AppliedRing.Contract;
        if (machine.Find(step.Method) is not { } method)
        {
            throw CannotRead(steps.Slot, machine, step);
        }

        if (method.IsProcedure)
        {
            steps.Refuse(ProcedureResults.InTransaction(steps.Slot), machine, step.Method, step.Key);
            return;
        }

        ReadOnlyMemory<byte>? value = Call(steps, ring, method, step);
        if (steps.Refusal is not null && machine.Check(step.Method, step.Arguments.Span) == Fit.No)
        {
            throw CannotRead(steps.Slot, machine, step);
        }

        if (value is { } done && values is not null)
        {
            new WireWriter(values).Bytes(done.Span);
            if (values.WrittenCount > TransactionValues.MostBytes)
            {
                steps.Refuse(TransactionValues.TooLarge(steps.Slot), machine, step.Method, step.Key);
            }
        }
    }

    private static ReadOnlyMemory<byte>? Call(StepRunner steps, RingSteps ring, MethodContract method, TransactionStep step)
    {
        try
        {
            return steps.Call(ring, method, step.Key, step.Arguments);
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error) && error is not GroupHaltedException)
        {
            throw PartSteps.Halt(steps.Slot, ErrorText.StepName(ring.AppliedRing.Contract.Name, method.Name, step.Key), error);
        }
    }

    /// <summary>No leader proposes what its own build cannot read, so others have applied it.</summary>
    private static GroupHaltedException CannotRead(Slot slot, MachineContract machine, TransactionStep step) => new(
        slot, $"this build of {machine.Name} cannot read the command {step.Method:x8}. Start this node with the build that the other members run.");
}

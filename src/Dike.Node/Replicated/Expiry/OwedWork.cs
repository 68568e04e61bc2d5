using System.Runtime.InteropServices;
using Dike.Compatibility;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The one rule on what a key owes: its deletion must not drop a workflow, a single timer, a reply or a result, and its erasure must not drop an
/// effect or a dead letter either. A schedule never ends, so it ends with its key. Needs <see cref="FeatureLevels.OwedWork"/>.
/// </summary>
/// <remarks>Builds of one revision may differ in whether an effect has a result command, so nothing here depends on that.</remarks>
internal sealed class OwedWork(RecordTable tables)
{
    private const int MostNamed = 20;

    private readonly uint? _expiry = KeyExpiry.MethodOf(tables.Contract);

    // What the earlier commands of a transaction or procedure will leave, by key.
    private readonly Dictionary<string, List<CommandOutput>> _uncommitted = new(StringComparer.Ordinal);

    public bool IsActive => tables.Level >= FeatureLevels.OwedWork;

    public void NoteUncommitted(string key, CommandOutput output)
    {
        if (!ReferenceEquals(output, CommandOutput.None))
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_uncommitted, key, out _) ??= []).Add(output);
        }
    }

    public void DropUncommitted(string key) => _uncommitted.Remove(key);

    /// <summary>The key's oldest effect, wait or result that is under way, or its oldest failed timer. An expiry waits for it.</summary>
    public OutboxItem? FindAwaitedItem(string key) =>
        tables.Level >= FeatureLevels.PatientExpiry ? Array.Find(tables.Outbox.OwnedBy(key), IsAwaited) : null;

    /// <summary>The key's next single timer. An expiry waits for it.</summary>
    public PendingTimer? FindAwaitedTimer(string key) => IsActive ? tables.Timers.Of(key).FirstOrDefault(IsOwed) : null;

    public bool DelaysExpiry(string key) => FindAwaitedItem(key) is not null || FindAwaitedTimer(key) is not null;

    /// <summary>Checks a command that has deleted its key and is about to succeed.</summary>
    /// <param name="machine">As the command has left it. Null if it can have no workflow.</param>
    /// <param name="command">The command.</param>
    /// <param name="context">Its context.</param>
    /// <param name="at">Where in the log it runs.</param>
    /// <exception cref="DeletionRefusedException">It would drop work, and has not said that it means to.</exception>
    public void Check(object? machine, uint command, CommandContext context, in ApplyContext at)
    {
        // The timers and effects of a partition's one state outlive it.
        if (!IsActive || tables.Contract.Scope != StateScope.Key || context.ExpiryProbe is not null)
        {
            return;
        }

        IEnumerable<string> owed = NameWork(command, context, at);
        if (machine is not null && tables.Type.FindOwedByWorkflow(machine, context) is { } workflow)
        {
            owed = owed.Prepend(workflow);
        }

        if (context.DropsWork)
        {
            context.DroppedWork = context.IsErased ? [.. owed.Distinct().Take(MostNamed)] : [];
        }
        else if (owed.FirstOrDefault() is { } first)
        {
            string method = context.IsErased ? nameof(CommandContext.Erase) : nameof(CommandContext.Forget);
            string remedy = command == _expiry
                ? "If its OnExpiry command starts that work, send a message to another key instead."
                : "Wait until that work has ended, or cancel it.";
            throw new DeletionRefusedException(
                ErasureCodes.OwedWork,
                $"This key was not deleted, and the command changed nothing, because that would drop {first}. "
                + $"{remedy} To drop it on purpose, call context.{method}(dropWork: true).");
        }
    }

    private IEnumerable<string> NameWork(uint command, CommandContext context, in ApplyContext at)
    {
        var work = new KeyBacklog([.. tables.Timers.Of(context.Key)], [.. tables.Outbox.OwnedBy(context.Key)], tables.Timers.Calls);
        foreach (CommandOutput earlier in _uncommitted.GetValueOrDefault(context.Key) ?? [])
        {
            work.Follow(earlier);
        }

        work.FollowDeletion(CommandOutput.WithoutDeletion(context, at));
        IEnumerable<string> timers = work.Timers.Where(timer => IsOwed(timer) && !IsRepeat(timer)).Select(timer => $"the timer {NameOf(timer)}");
        return timers.Concat(work.Items.Where(IsDropped).Select(Describe));

        // A timer of the deleting command itself has nothing left to do, unless it carries arguments.
        bool IsRepeat(HeldCommand timer) => timer.Method == command && timer.Arguments.IsEmpty;

        // A forgotten key's effects still run, and its other dead letters stay.
        bool IsDropped(OutboxItem item) => item.Kind == WorkKind.FailedTimer
            ? IsAwaited(item) && !IsRepeat(item)
            : context.IsErased || (item.Kind != WorkKind.Effect && IsAwaited(item));
    }

    private string Describe(OutboxItem item)
    {
        Invariant.Require(item.IsOwned || item.Failure is not null, $"a {item.Kind} counts as work of its key");
        return item switch
        {
            { Failure: not null } => $"a dead letter of {NameOf(item)} (see 'dike outbox list --dead-letters')",
            { Kind: WorkKind.Effect } => $"the effect {NameOf(item)}",
            { Kind: WorkKind.FailedTimer } => $"the timer {NameOf(item)}",
            _ => $"the reply or result that {NameOf(item)} waits for",
        };
    }

    private string? NameOf(HeldCommand call) => tables.Contract.Find(call.Method)?.Name;

    private bool IsOwed(PendingTimer timer) => timer.Every is null && !IsGenerated(timer.Method);

    private bool IsAwaited(OutboxItem item) => item.Kind == WorkKind.FailedTimer
        ? tables.Outbox.KeepsTimers && !IsGenerated(item.Method)
        : item is { IsOrphan: false, Failure: null };

    /// <summary>An expiry must not wait for itself, and a workflow answers for its own timers.</summary>
    private bool IsGenerated(uint method) => method == _expiry
        || (tables.Type.HasWorkflow && tables.Contract.Find(method)?.Name is GeneratedCommands.Timer or GeneratedCommands.Failed);
}

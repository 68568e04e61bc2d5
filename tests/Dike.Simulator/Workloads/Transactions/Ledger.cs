namespace Dike.Testing.Workloads;

internal enum StepKind
{
    Append,

    /// <summary>Follows an append of the same transaction to the same key, and throws unless it sees that.</summary>
    Confirm,

    /// <summary>Depends on the state, so a second run of the transaction may end differently.</summary>
    RejectIfOdd,
    Reject,
    Throw,
}

/// <summary>What a handler saw. It reaches the audit as a value, in an error, or through a delegate.</summary>
/// <param name="Entry">The number of the call.</param>
/// <param name="Step">The command's index in the call.</param>
/// <param name="Place">How many entries of other calls the ledger had.</param>
internal sealed record Receipt(int Entry, int Step, int Place);

internal sealed record LedgerEnd(int Length, int LastEntry);

/// <summary>A list of the calls that took effect on a key.</summary>
internal abstract class LedgerBase
{
    public const string RejectionCode = "unwanted";

    [Query]
    public LedgerEnd End() => new(Length(), Length() == 0 ? 0 : At(Length() - 1));

    [Query]
    public long[] Entries() => [.. Enumerable.Range(0, Length()).Select(place => (long)At(place))];

    [Command]
    public Reply<Receipt> Write(int entry, int step, StepKind kind, bool hasDelegate)
    {
        // Also before a refusal, which must roll it back.
        if (kind != StepKind.Confirm)
        {
            Add(entry);
        }

        int place = Length() - 1;
        string text = FormattableString.Invariant($"{entry} {step} {place}");
        if (kind == StepKind.Throw || End().LastEntry != entry)
        {
            throw new InvalidOperationException(text);
        }

        bool rejects = kind == StepKind.Reject || (kind == StepKind.RejectIfOdd && place % 2 == 1);
        Reply<Receipt> reply = rejects ? Reply.Reject<Receipt>(RejectionCode, text) : Reply.With(new Receipt(entry, step, place));
        return !hasDelegate ? reply : reply.Then(context => LedgerAudit.Report(context, new Receipt(entry, step, place), rejects));
    }

    protected abstract int Length();

    protected abstract int At(int place);

    protected abstract void Add(int entry);
}

/// <summary>A transaction prepares a copy of its state.</summary>
[StateMachine]
internal sealed partial class Ledger : LedgerBase
{
    private readonly List<int> _entries = [];

    protected override int Length() => _entries.Count;

    protected override int At(int place) => _entries[place];

    protected override void Add(int entry) => _entries.Add(entry);
}

/// <summary>The second ring's machine. A transaction prepares changes to its state collection.</summary>
[StateMachine]
internal sealed partial class LargeLedger : LedgerBase
{
    private readonly StateDictionary<int, int> _entries = new();

    protected override int Length() => _entries.Count;

    protected override int At(int place) => _entries[place];

    protected override void Add(int entry) => _entries[_entries.Count] = entry;
}

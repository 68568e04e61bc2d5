using System.Diagnostics.CodeAnalysis;
using Dike.Compatibility;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Finds the keys that have expired, but whose timers have not run yet. It changes nothing, so queries use it too. Owned by the
/// <see cref="AppliedRing"/> of a machine with <see cref="StateMachineAttribute.ExpireAfter"/>.
/// </summary>
#pragma warning disable CA1001 // The scratch lives as long as the group; disposing it would only give two small objects back to a pool.
internal sealed class KeyExpiry
#pragma warning restore CA1001
{
    /// <summary>A scan that would have to look at more expired keys than this waits for the timers, because commands wait for the scan.</summary>
    public const int MostPerScan = 16_384;

    private const long ShortestWaitTicks = TimeSpan.TicksPerSecond / 10;
    private const long LongestWaitTicks = TimeSpan.TicksPerMinute;

    // The command's one argument, isFinal. The final call runs OnExpiry, and the other sets the next timer.
    private static readonly byte[] NotFinal = [0];
    private static readonly byte[] Final = [1];

    private readonly RecordTable _tables;
    private readonly GroupDescription _description;
    private readonly LogProgress _log;
    private readonly ActiveVersion _version;
    private readonly OwedWork _owed;
    private readonly MachineCallScratch _scratch;

    private KeyExpiry(RecordTable tables, GroupDescription description, LogProgress log, ActiveVersion version, uint method)
    {
        _tables = tables;
        _description = description;
        _log = log;
        _version = version;
        _owed = new OwedWork(tables);
        _scratch = new MachineCallScratch(tables.Contract.HasPackables)
        {
            CheckDeletion = context => _owed.Check(machine: null, method, context, default),
        };
        Method = method;
    }

    /// <summary>The generated command that expires a key.</summary>
    public uint Method { get; }

    /// <summary>Whether steps that may write are under way. Their queries are replicated code.</summary>
    public bool IsWriting { get; set; }

    /// <summary>Null if the machine's keys do not expire.</summary>
    public static KeyExpiry? Of(RecordTable tables, GroupDescription description, LogProgress log, ActiveVersion version) =>
        MethodOf(tables.Contract) is { } method ? new KeyExpiry(tables, description, log, version, method) : null;

    /// <summary>The <see cref="Method"/> of a machine, or null if its keys do not expire.</summary>
    public static uint? MethodOf(MachineContract machine) => machine.StateShape.Contains("dikeExpiry", StringComparison.Ordinal)
        ? machine.Methods.FirstOrDefault(method => method.Name == GeneratedCommands.Expire)?.Tag
        : null;

    /// <summary>The call that runs <see cref="StateMachineAttribute.OnExpiry"/> and forgets an expired key.</summary>
    public TransactionStep LastStepOf(string key) => new(Method, key, Final);

    /// <summary>Whether an expiry timer of the key is due. Only such a key can have expired. It runs no code of the machine.</summary>
    public bool HasDueTimer(string key, long time) =>
        _tables.Timers.NextDue <= time && (FirstDue(key, NotFinal) <= time || FirstDue(key, Final) <= time);

    /// <summary>Whether the key's expiry must run before any other command of the key.</summary>
    /// <exception cref="GroupHaltedException">The key's state cannot be imported.</exception>
    public bool IsExpired(string key, long time) => TryFindExpired(key, time, out _, out _);

    /// <summary>Whether a query must treat the key as missing: it has expired, and its last command would not keep it.</summary>
    public bool IsGone(string key, long utcTicks)
    {
        long time = Math.Max(_log.LogTime, utcTicks);
        try
        {
            return TryFindExpired(key, time, out object? machine, out bool hasCommand) && (!hasCommand || LastCommandSucceeds(machine, key, time));
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error) && !IsWriting)
        {
            // A query must not halt one replica after another. It meets a damaged state again by itself.
            return false;
        }
    }

    /// <summary>Whether the expiry timer of any key is due. It runs no code of the machine.</summary>
    public bool MayHaveExpired(long utcTicks)
    {
        long time = Math.Max(_log.LogTime, utcTicks);
        return _tables.Timers.NextDue <= time && _tables.Timers.KeysDueAt(time, Method).Any();
    }

    /// <summary>How many keys are gone, or null if there may be more than <see cref="MostPerScan"/>.</summary>
    public int? CountGone(long time)
    {
        string[] keys = [.. _tables.Timers.KeysDueAt(time, Method).Take(MostPerScan + 1)];
        return keys.Length > MostPerScan ? null : keys.Distinct(StringComparer.Ordinal).Count(key => IsGone(key, time));
    }

    /// <summary>Until when a due expiry timer is put off because its key waits for work or a timer, or null if it runs now.</summary>
    public long? FindPostponement(string key, long time)
    {
        OutboxItem? awaited = _owed.FindAwaitedItem(key);
        long? lateDue = FindLateTimer(key, time);
        long? owedDue = _owed.FindAwaitedTimer(key)?.Id.Due;
        if ((awaited is null && lateDue is null && owedDue is null) || _tables.States.Find(key, caches: false) is not { } machine)
        {
            return null;
        }

        long deadline = Probe(machine, key, time).Deadline;
        if (deadline > time)
        {
            return null;
        }

        if (awaited is null)
        {
            // The expiry timer was set before the key's last use, so it can come before a timer that was due while the key lived.
            return lateDue <= deadline ? lateDue : owedDue;
        }

        // Work that has waited for long is looked at less often, because an outage may hold up many keys.
        return time + Math.Clamp(time - awaited.Since, ShortestWaitTicks, LongestWaitTicks);
    }

    /// <summary>When the first of the key's own timers was due, if that has passed; or null.</summary>
    private long? FindLateTimer(string key, long time) => _tables.Level >= FeatureLevels.PromptExpiry
        ? _tables.Timers.Of(key).TakeWhile(timer => timer.Id.Due <= time).FirstOrDefault(timer => timer.Method != Method)?.Id.Due
        : null;

    private ExpiryProbe Probe(object machine, string key, long time)
    {
        var probe = new ExpiryProbe();
        CommandContext context = MakeContext(key, time);
        context.ExpiryProbe = probe;
        Invoke(machine, context);
        Invariant.Require(probe.Deadline < long.MaxValue, $"the expiry command of key '{key}' has not answered the probe");
        return probe;
    }

    private bool TryFindExpired(string key, long time, [NotNullWhen(true)] out object? machine, out bool hasCommand)
    {
        machine = null;
        hasCommand = false;

        // A transaction has found a locked key alive, and may renew it.
        if (!HasDueTimer(key, time) || _tables.Transactions.IsLocked(key) || _owed.DelaysExpiry(key)
            || _tables.States.Find(key, caches: false) is not { } found)
        {
            return false;
        }

        ExpiryProbe probe = Probe(found, key, time);
        machine = found;
        hasCommand = probe.HasCommand;
        return probe.Deadline <= time && !HasEarlierTimer(key, time, probe.Deadline);
    }

    /// <summary>A timer that was due while the key lived still runs, however late, and renews the key.</summary>
    private bool HasEarlierTimer(string key, long time, long deadline)
    {
        // After a shortened period, or a last command that has kept the key, the key lives until its expiry timer is due.
        // The timer that is set together with a final one counts only if that keeps the key.
        long due = FirstDue(key, Final) is null ? FirstDue(key, NotFinal) ?? long.MaxValue : long.MaxValue;
        long end = due <= time ? Math.Max(deadline, due) : deadline;
        return _tables.Timers.Of(key).TakeWhile(timer => timer.Id.Due <= end).Any(timer => timer.Method != Method);
    }

    /// <summary>Tries the command on a copy, and drops all that it does.</summary>
    private bool LastCommandSucceeds(object machine, string key, long time)
    {
        if (!_tables.States.TryCopy(machine, out object? copy, out _))
        {
            return false;
        }

        ChangeLog.Current = _tables.Type.HasStateCollections ? new ChangeLog() : null;
        try
        {
            return Invoke(copy, MakeContext(key, time));
        }
        catch (Exception error) when (!HandlerFailure.IsOfTheProcess(error))
        {
            return false;
        }
        finally
        {
            ChangeLog.Current = null;
        }
    }

    private bool Invoke(object machine, CommandContext context)
    {
        _scratch.Prepare(() => context);
        var call = new MachineCall(Method, Final, _scratch);
        _tables.Type.Invoke(machine, ref call);
        return call.IsKept;
    }

    private long? FirstDue(string key, byte[] arguments) => _tables.Timers.FirstDue(new PendingTimer(default, key, Method, arguments));

    private CommandContext MakeContext(string key, long time) => new(
        _tables.Contract.Name,
        _description.Partition,
        key,
        _log.Applied.Value + 1 + _tables.States.IndexOffset,
        _version.Number,
        new DateTimeOffset(time, TimeSpan.Zero),
        seed: 0,
        CommandId.None)
    {
        Ring = _description.Ring,
        Group = _description.Group.Value,
        Contract = _tables.Contract,
    };
}

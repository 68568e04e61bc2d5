using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Counts what a procedure costs, and refuses it at a limit. The limits are constants, and each figure is the same on every replica, because they
/// decide what the procedure comes to. Owned by the <see cref="ProcedureHost"/>.
/// </summary>
internal sealed class ProcedureBudget(StepRunner steps)
{
    public const string Code = "procedure-too-large";

    public const int MostChangedKeys = 10_000;

    /// <summary>Each entry of an index that a look-up reads counts as a call.</summary>
    public const int MostCalls = 100_000;

    /// <summary>For the arguments and values of all calls, for all that they leave for later, and for the keys that look-ups pack again.</summary>
    public const int MostBytes = 64 << 20;

    /// <summary>For the states of the changed keys, which an undo needs.</summary>
    public const int MostHeldBytes = 32 << 20;

    /// <summary>The first keys do not count, so that an ordinary procedure pays for no export, and can change any key that a command can.</summary>
    public const int UnweighedKeys = 16;

    /// <summary>About what a timer, message, effect or event takes besides its arguments.</summary>
    private const int BytesPerOutput = 256;

    /// <summary>A filter only reads a state, which is cheaper than to export and index it.</summary>
    private const int FilteredBytesPerWork = 4;

    private long _bytes;
    private bool _countsAll;

    public int Calls { get; private set; }

    /// <param name="countsAll">False for the logs of 0.6, whose limits count only keys, calls and arguments.</param>
    public void Begin(bool countsAll)
    {
        Calls = 0;
        _bytes = 0;
        _countsAll = countsAll;
    }

    /// <returns>False if the steps have stopped.</returns>
    public bool TryCharge(int calls)
    {
        Calls += calls;
        if (Calls > MostCalls)
        {
            Refuse("make 100,000 calls, counting each entry that a look-up reads");
        }

        return !steps.HasStopped;
    }

    public void BeforeStep(RingSteps ring) => ring.Costs.Weighs = _countsAll && steps.ChangedKeys >= UnweighedKeys;

    public void AfterStep(RingSteps ring, int argumentBytes, int valueBytes)
    {
        // The claims that follow the last step are not the procedure's to limit.
        ring.Costs.Weighs = false;
        _bytes += argumentBytes + (_countsAll ? valueBytes : 0L);
        if (steps.ChangedKeys > MostChangedKeys)
        {
            Refuse("run commands on 10,000 keys");
        }
        else if (CountBytes() > MostBytes)
        {
            Refuse($"pass 64 MiB {(_countsAll ? "to and from" : "to")} its calls, timers, messages, effects and events");
        }
        else if (steps.ChangedKeys > UnweighedKeys && CountHeldBytes() > MostHeldBytes)
        {
            Refuse("run commands on keys with 32 MiB of state, besides its first 16 keys");
        }
    }

    /// <returns>False if the steps have stopped.</returns>
    public bool TryChargeLookUp(RingSteps ring, IndexDefinition index) => TryChargeWork(
        _countsAll ? ring.Costs.NoteLookUp(index) : 0,
        "have its look-ups index 64 MiB of keys that it changes again and again",
        "Move the look-up out of the loop, or keep the items in a state collection.");

    /// <param name="bytes">Those of the large states that the filters of a look-up have read.</param>
    /// <returns>False if the steps have stopped.</returns>
    public bool TryChargeFilters(long bytes) => TryChargeWork(
        _countsAll ? bytes / FilteredBytesPerWork : 0,
        "have the filters of its look-ups read 256 MiB of large keys",
        "Narrow the look-up after And, or declare one index for both conditions.");

    private bool TryChargeWork(long bytes, string limit, string advice)
    {
        _bytes += bytes;
        if (bytes > 0 && CountBytes() > MostBytes)
        {
            Refuse(limit, advice);
        }

        return !steps.HasStopped;
    }

    private long CountBytes() => _bytes + steps.OutputBytes + (_countsAll ? steps.AnswerBytes + ((long)steps.OutputItems * BytesPerOutput) : 0);

    private long CountHeldBytes()
    {
        long bytes = 0;
        for (int place = 0; place < steps.Rings.Count; place++)
        {
            bytes += steps.Rings[place].Costs.HeldBytes;
        }

        Invariant.Require(_countsAll || bytes == 0, $"{bytes} bytes are weighed in a log of an earlier release");
        return bytes;
    }

    private void Refuse(string limit, string advice = "Divide its work among several calls.") =>
        steps.Refuse(StoredResult.Rejected(steps.Slot, Code, $"A procedure may {limit}. This one has changed nothing. {advice}"));
}

using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Dike.Client;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Turns what a procedure's code asks for into steps, within the limits. That code can catch any exception, so the host remembers why the
/// procedure has ended, and refuses all further calls. Owned by the <see cref="ProcedureRunner"/>.
/// </summary>
internal sealed class ProcedureHost(AppliedRing applier, StepRunner steps, IHandlerNotes? notes) : IProcedureHost, IProcedureIndexes
{
    private const int KeptBytes = 64 << 10;

    /// <summary>Up to so many calls, the caches are trimmed only when the procedure has ended.</summary>
    private const int UntrimmedCalls = 16;

    private readonly ProcedureBudget _budget = new(steps);
    private ArrayBufferWriter<byte> _arguments = new();
    private ExceptionDispatchInfo? _fault;
    private bool _isInProcedure;
    private TimeSpan? _deadline;

    public int Level => applier.Tables.Level;

    /// <summary>Those of the procedure that runs or has run last, with the entries that its look-ups have read.</summary>
    public int Calls => _budget.Calls;

    /// <summary>The procedure's own code runs from here to <see cref="End"/>, except within its calls.</summary>
    /// <param name="procedure">The procedure.</param>
    /// <param name="deadline">Of a read-only one, the <see cref="AppliedRing.Now"/> after which its caller has given up.</param>
    public void Begin(in HandlerCall procedure, TimeSpan? deadline)
    {
        Invariant.Require(steps.IsReading || deadline is null, $"a clock would decide slot {steps.Slot}");
        _budget.Begin(countsAll: steps.IsReading || Level >= FeatureLevels.CountedCosts);
        _deadline = deadline;
        _isInProcedure = true;
        notes?.Enter(procedure);
    }

    /// <summary>Throws a failure of the process again, because the procedure may have caught it.</summary>
    public void End()
    {
        _isInProcedure = false;
        notes?.Leave();
        _arguments = _arguments.Capacity > KeptBytes ? new() : _arguments;
        ExceptionDispatchInfo? fault = _fault;
        _fault = null;
        fault?.Throw();
    }

    public ReadOnlySpan<byte> Call(MachineContract machine, MethodContract method, string key, ReadOnlySpan<byte> arguments)
    {
        _arguments.ResetWrittenCount();
        _arguments.Write(arguments);
        return Serve(machine, (method, key), static (host, ring, call) => host.Step(ring, call.method, call.key)).Span;
    }

    public bool Exists(MachineContract machine, string key) => Serve(machine, key, static (host, ring, key) => host.Exists(ring, key));

    public string? OwnerOf(MachineContract machine, UniqueRule rule, string hash) =>
        Serve(machine, (steps, rule, hash), static (_, ring, value) => LocalClaims.FindOwner(value.steps, ring, value.rule, value.hash));

    public void FindKeys(MachineContract machine, IndexRange range, int limit, List<string> keys) =>
        Serve(machine, (range, limit, keys), static (host, ring, lookup) => host.LookUp(ring, lookup.range, lookup.limit, lookup.keys));

    public long CountKeys(MachineContract machine, IndexRange range) =>
        Serve(machine, range, static (host, ring, range) => host.LookUp(ring, range, int.MaxValue, keys: null));

    public void Reject(string code, string? message)
    {
        RequireProcedure();
        steps.Reject(StoredResult.Rejected(steps.Slot, code, message));
    }

    private TResult? Serve<TRequest, TResult>(MachineContract machine, TRequest request, Func<ProcedureHost, RingSteps, TRequest, TResult> serve)
    {
        RequireProcedure();
        TResult? result = default;
        _isInProcedure = false;
        try
        {
            if (_fault is null && MayContinue() && Enter(machine) is { } ring)
            {
                Trim(ring.AppliedRing);
                result = serve(this, ring, request);
            }
        }
        catch (Exception error) when (Remember(error))
        {
            // The fault ends the procedure below.
        }
        finally
        {
            _isInProcedure = true;
        }

        if (_fault is not null || steps.HasStopped)
        {
            throw new ProcedureEndedException();
        }

        return result;
    }

    private bool Remember(Exception error)
    {
        _fault = ExceptionDispatchInfo.Capture(error);
        return true;
    }

    private void RequireProcedure()
    {
        if (!_isInProcedure)
        {
            throw new InvalidOperationException("Only the running procedure may use its ProcedureContext. Do not store it.");
        }
    }

    private bool MayContinue()
    {
        // Frames of an unusual size can use up even a deep stack. This throws where an overflow would end the process.
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (_deadline is { } deadline && applier.Now > deadline)
        {
            steps.Refuse(StoredResult.NotYet(steps.Slot, "it has abandoned the procedure, which was still running at the caller's deadline"));
        }

        return !steps.HasStopped && _budget.TryCharge(1);
    }

    /// <summary>Otherwise each key that the procedure uses would stay live to its end. An eviction changes no result.</summary>
    private void Trim(AppliedRing ring)
    {
        if (_budget.Calls > UntrimmedCalls || ring.Type.Cache.EvictsNow is not null)
        {
            ring.Trim();
        }
    }

    private RingSteps? Enter(MachineContract machine)
    {
        for (int place = 0; place < steps.Rings.Count; place++)
        {
            if (steps.Rings[place].AppliedRing.Contract == machine)
            {
                return steps.Rings[place];
            }
        }

        if (ProcedureReach.FindRing(applier, machine) is { } ring)
        {
            return steps.Enter(ring);
        }

        // A ring may be about to join a shared log.
        if (applier.Rings.IsShared)
        {
            steps.Wait(new Obstacle(ObstacleKind.Unready, applier) { Reason = ProcedureResults.NotJoined(machine.Name) });
        }
        else
        {
            steps.Refuse(ProcedureResults.OtherLog(steps.Slot, machine.Name, applier.Description.Ring));
        }

        return null;
    }

    private ReadOnlyMemory<byte> Step(RingSteps ring, MethodContract method, string key)
    {
        _budget.BeforeStep(ring);
        ReadOnlyMemory<byte> value = steps.Call(ring, method, key, _arguments.WrittenMemory) ?? default;
        _budget.AfterStep(ring, _arguments.WrittenCount, value.Length);
        return value;
    }

    private bool Exists(RingSteps ring, string key) =>
        steps.TryVisit(ring, key) && ring.AppliedRing.States.Contains(key) && !ring.AppliedRing.IsGone(key, ring.At.LogTime);

    /// <summary>It walks all entries even where counts of pages or a filter would do, so that the limit is the same in memory and on disk.</summary>
    /// <returns>The number of matches.</returns>
    private long LookUp(RingSteps ring, IndexRange range, int limit, List<string>? keys)
    {
        if (limit <= 0 || ProcedureIndexes.Open(steps, ring, range) is not { } index || !_budget.TryChargeLookUp(ring, index.Reader.Definition))
        {
            return 0;
        }

        foreach (IndexRange filter in range.Filters)
        {
            if (!_budget.TryCharge(filter.Selection!.Choice?.Values.Length ?? 1) || ProcedureIndexes.Open(steps, ring, filter) is null)
            {
                return 0;
            }
        }

        var matches = new IndexMatches(index, range, ring.AppliedRing.Tables, ring.AppliedRing.Expiry, ring.At.LogTime);
        long count = 0;
        foreach (IndexMatch match in _budget.TryCharge(matches.Ranges.Count - 1) ? matches.Ranges.Read(range) : [])
        {
            if (!_budget.TryCharge(1 + range.Filters.Length))
            {
                break;
            }

            bool holds = matches.Holds(match, range);
            if (!_budget.TryChargeFilters(matches.TakeFilteredBytes()))
            {
                break;
            }

            if (!holds)
            {
                continue;
            }

            if (keys is not null)
            {
                keys.Add(IndexEncoding.KeyOf(match.Entry.Span));
                steps.TryVisit(ring, keys[^1]);
            }

            if (++count == limit)
            {
                break;
            }
        }

        return count;
    }
}

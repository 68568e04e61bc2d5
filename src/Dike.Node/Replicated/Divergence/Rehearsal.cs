using System.Buffers;
using Dike.Divergence;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// What a command came to on a restored copy of its machine, to be held against what it comes to on the live one. Replicas that have all run since the first slot agree although a restore loses something;
/// this shows the loss before a restart does. Evidence of one replica: nothing replicated depends on it.
/// </summary>
internal sealed class Rehearsal
{
    /// <summary>A larger state takes milliseconds to import, during which the node does nothing else.</summary>
    public const int MostBytes = 256 << 10;

    /// <summary>How many keys above that size a group remembers.</summary>
    public const int MostLargeKeys = 1_024;

    private readonly MachineType _type;
    private readonly ArrayBufferWriter<byte> _state = new();
    private string? _failure;
    private StoredResult? _result;
    private CommandContext? _context;
    private bool _comparesState;

    private Rehearsal(MachineType type) => _type = type;

    /// <summary>Null if the state is too large, or cannot be exported, which its command will show.</summary>
    /// <param name="type">The class of the machine.</param>
    /// <param name="machine">The live machine, before the command.</param>
    /// <param name="run">Runs the command on the copy.</param>
    public static Rehearsal? Of(MachineType type, object machine, Func<object, (StoredResult Result, CommandContext? Context)> run)
    {
        var rehearsal = new Rehearsal(type);
        if (!rehearsal.TryExport(machine, rehearsal._state) || rehearsal._state.WrittenCount > MostBytes)
        {
            return null;
        }

        try
        {
            rehearsal.Run(type, run);
        }
        catch (Exception failure) when (HandlerFailure.IsOfTheProcess(failure))
        {
            // Nothing is stored of a copy, so even a lack of memory is only evidence. It may well come of a size that the copy has lost.
            rehearsal._failure = $"ends with {failure.GetType()} ({failure.Message})";
        }

        return rehearsal;
    }

    /// <summary>How the restored copy differs, as the second half of a sentence about it; null if it does not.</summary>
    /// <param name="result">What the command came to on the live machine.</param>
    /// <param name="context">Its context, if it has used one.</param>
    /// <param name="at">Where in the log it ran.</param>
    /// <param name="machine">The live machine after the command.</param>
    public string? FindDifference(StoredResult result, CommandContext? context, in ApplyContext at, object machine)
    {
        if (_failure is not null || _result is null)
        {
            return _failure;
        }

        Invariant.Require(result.Slot == _result.Slot, $"slot {result.Slot} against {_result.Slot}");
        string? state = _comparesState && result.KeepsChanges && context is not { IsForgotten: true } ? CompareState(machine) : null;
        string? outcome =
            (result.Status, result.Code) != (_result.Status, _result.Code) ? $"comes to {Describe(_result)} instead of {Describe(result)}"
            : result.Message != _result.Message || !result.Value.Span.SequenceEqual(_result.Value.Span) ? "gives another answer"
            : !result.KeepsChanges ? null
            : !CommandOutput.Of(context, StateScope.Key, at).IsSameAs(CommandOutput.Of(_context, StateScope.Key, at))
                ? "differs in its timers, its answers to tickets or in forgetting the key"
            : null;
        return outcome is null || state is null ? outcome ?? state : $"{outcome}, and {state}";
    }

    private string? CompareState(object machine)
    {
        var live = new ArrayBufferWriter<byte>();
        return !TryExport(machine, live) || live.WrittenSpan.SequenceEqual(_state.WrittenSpan) ? null
            : StateDiff.FirstMember(_type.Schema, live.WrittenSpan, _state.WrittenSpan) is { } member ? $"leaves another state, first at {member}"
            : "leaves another state";
    }

    /// <summary>A replica that does not rehearse would not export here, so no failure may halt this one.</summary>
    private bool TryExport(object machine, ArrayBufferWriter<byte> output)
    {
        try
        {
            return _type.TryExport(machine, output, out _);
        }
        catch (Exception failure) when (HandlerFailure.IsOfTheProcess(failure))
        {
            return false;
        }
    }

    private void Run(MachineType type, Func<object, (StoredResult Result, CommandContext? Context)> run)
    {
        Invariant.Require(_result is null, $"a second run behind {_result}");
        if (!type.TryImport(_state.WrittenSpan, out object? copy, out Exception? refusal))
        {
            _failure = $"cannot be made, for the import throws {refusal.GetType()} ({refusal.Message})";
            return;
        }

        (_result, _context) = run(copy);

        // Whether MemoryPack always writes one state as the same bytes is known only where imports are tried.
        bool hasSteadyBytes = type.Contract is { HasPackables: false } or { NeedsTrialImport: true, ExportMayVary: false };
        _comparesState = hasSteadyBytes && _result.KeepsChanges && _context is not { IsForgotten: true };
        if (_comparesState && !type.TryExport(copy, _state, out _))
        {
            _state.ResetWrittenCount();
        }
    }

    private static string Describe(StoredResult result) => result.Code.Length == 0 ? $"{result.Status}" : $"{result.Status} ({result.Code})";
}

using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Dike.Node.Replicated;

/// <summary>
/// Checks and rolls back commands on machines with state collections. A <see cref="ChangeLog"/> covers the collections.
/// The other members are exported, and restored into a new machine that shares the collections. Owned by the <see cref="Rollbacks"/>.
/// </summary>
internal sealed class TrackedState(MachineType type)
{
    private readonly SharedObjects _shared = new();
    private ArrayBufferWriter<byte> _before = new();
    private ArrayBufferWriter<byte> _after = new();

    /// <summary>The size of the members that the last check had to export.</summary>
    public int CheckedBytes => _after.WrittenCount;

    /// <summary>Remembers the members that <see cref="Restore"/> goes back to.</summary>
    /// <returns>Why they cannot be exported, or null.</returns>
    public Exception? Save(object machine)
    {
        try
        {
            Export(machine, ref _before);
            return null;
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure))
        {
            return failure;
        }
    }

    public object Restore(object machine) => type.Fork(machine, _before.WrittenSpan);

    public bool TryFork(object original, [NotNullWhen(true)] out object? copy, [NotNullWhen(false)] out Exception? failure)
    {
        try
        {
            Export(original, ref _before);
            (copy, failure) = (Restore(original), null);
            return true;
        }
        catch (Exception error) when (!HandlerFailure.IsOfTheProcess(error))
        {
            (copy, failure) = (null, error);
            return false;
        }
    }

    /// <summary>Makes the checks of <see cref="UndoPoints.Settle"/> on what a command has touched.</summary>
    /// <returns>Why the command fails, or null.</returns>
    public Exception? Settle(ref KeptMachine kept, ChangeLog log)
    {
        try
        {
            Export(kept.Machine, ref _after);
            type.Visit(kept.Machine, _shared);

            // Read before the entries are visited, because those are copied anyway.
            bool needsCopies = _shared.NeedsCopies;
            log.Settle(_shared);
            kept.Machine = needsCopies ? type.Fork(kept.Machine, _after.WrittenSpan) : kept.Machine;
            return type.Contract.NeedsTrialImport ? FindImportFault(kept.Machine) : null;
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure))
        {
            return failure;
        }
        finally
        {
            _shared.Clear();
        }
    }

    private InvalidOperationException? FindImportFault(object machine)
    {
        const string Advice = "Constructors and setters must accept stored values unchanged.";
        try
        {
            var again = new ArrayBufferWriter<byte>();
            Export(type.Fork(machine, _after.WrittenSpan), ref again);
            bool isSame = type.Contract.ExportMayVary || again.WrittenSpan.SequenceEqual(_after.WrittenSpan);
            return isSame ? null : new($"A restore would change the state that the command leaves. {Advice}");
        }
        catch (Exception refusal) when (!HandlerFailure.IsOfTheProcess(refusal))
        {
            return new($"Restoring the state that the command leaves throws {refusal.GetType()} ({refusal.Message}). {Advice}", refusal);
        }
    }

    private void Export(object machine, ref ArrayBufferWriter<byte> output)
    {
        output.ResetWrittenCount();
        type.ExportUntracked(machine, ref output);
    }
}

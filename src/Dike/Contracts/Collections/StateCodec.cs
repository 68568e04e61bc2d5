using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>How a state collection checks and copies its keys or values. Made by generated code.</summary>
/// <typeparam name="T">Their type.</typeparam>
/// <param name="member">The collection's name, for messages.</param>
/// <param name="encode">Writes one.</param>
/// <param name="decode">Reads one.</param>
/// <param name="visit">Lists the mutable objects in one; null if the type is immutable.</param>
/// <param name="needsTrialImport">See <see cref="MachineContract.NeedsTrialImport"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StateCodec<T>(string member, Encode<T> encode, Decode<T> decode, Action<SharedObjects, T>? visit, bool needsTrialImport)
{
    internal string Member => member;

    internal bool IsMutable => visit is not null;

    internal Encode<T> Encode => encode;

    internal int LengthOf(T value) => EncodedArguments.LengthOf(value, encode);

    internal byte[] BytesOf(T value) => EncodedArguments.Of(value, encode, hasPackables: false);

    internal T Copy(T value) => Read(BytesOf(value));

    internal WrittenValue Written(T value, int part, bool isAdded) => new(member, part, isAdded, () => BytesOf(value));

    /// <summary>Throws unless a snapshot can hold the value.</summary>
    internal void Check(T value)
    {
        byte[] bytes = BytesOf(value);
        if (needsTrialImport)
        {
            Restore(bytes);
        }
    }

    /// <summary>Takes a value that a command is about to store. Throws if it is immutable and no snapshot can hold it.</summary>
    /// <returns>Whether the command can still change or dispose it, so that it needs <see cref="Settle"/>.</returns>
    internal bool Admit(T value, ChangeLog log)
    {
        if (IsMutable)
        {
            return true;
        }

        log.SawDisposable = false;
        Check(value);
        return log.SawDisposable && !log.IsLegacy;
    }

    /// <summary>Checks a borrowed value after a command, and returns the copy to store.</summary>
    internal T Settle(T value, SharedObjects shared)
    {
        // Encoding comes first, because it refuses the cycles on which a visit would not end.
        byte[] bytes = BytesOf(value);
        shared.Enter(member);
        visit?.Invoke(shared, value);
        return Restore(bytes);
    }

    private T Restore(byte[] bytes)
    {
        T copy;
        try
        {
            copy = Read(bytes);
        }
        catch (Exception refusal) when (needsTrialImport && !ProcessFailure.Is(refusal))
        {
            throw NotRestorable($"throws {refusal.GetType()} ({refusal.Message})", refusal);
        }

        return !needsTrialImport || BytesOf(copy).AsSpan().SequenceEqual(bytes) ? copy : throw NotRestorable("changes it", null);
    }

    private InvalidOperationException NotRestorable(string problem, Exception? cause) => new(
        $"Restoring an entry of '{member}' {problem}. Its constructors and setters must accept stored values unchanged.", cause);

    private T Read(byte[] bytes)
    {
        var reader = new MemoryPackReader(bytes, UntouchedStates.Reader);
        return decode(ref reader);
    }
}

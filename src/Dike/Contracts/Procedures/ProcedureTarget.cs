using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>
/// One key, as a procedure sees it: <c>call.Product(key)</c>. The generator gives it each command and query of the machine as a synchronous method.
/// </summary>
/// <typeparam name="T">The state machine.</typeparam>
public readonly struct ProcedureTarget<T>
    where T : class
{
    private readonly ProcedureCalls? _calls;
    private readonly MachineContract _machine;

    internal ProcedureTarget(ProcedureCalls calls, MachineContract machine, string key)
    {
        _calls = calls;
        _machine = machine;
        Key = key;
        IsLegal = KeyRing.Invalid(key) is null;
    }

    /// <summary>The key.</summary>
    public string Key { get; }

    /// <summary>Whether the key has a state now, with the procedure's own changes. An illegal key has none.</summary>
    public bool Exists
    {
        get
        {
            Calls.RequireUse(_machine, ProcedureUseKind.Existence, "");
            return IsLegal && Calls.Host.Exists(_machine, Key);
        }
    }

    internal bool IsLegal { get; }

    private string LegalKey => IsLegal ? Key : throw Illegal();

    private ProcedureCalls Calls => _calls ?? throw new InvalidOperationException("A target is made by a ProcedureContext; this one is empty.");

    /// <summary>Calls a method without a value. Called by generated code.</summary>
    /// <typeparam name="TArguments">The arguments: nothing (<see cref="ValueTuple"/>), the one parameter's type, or a tuple of all.</typeparam>
    /// <param name="method">The command.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void DikeCall<TArguments>(MethodContract method, TArguments arguments, Encode<TArguments> encode)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(encode);
        Calls.Call(_machine, method, LegalKey, arguments, encode);
    }

    /// <summary>Calls a method with a value. Called by generated code.</summary>
    /// <typeparam name="TArguments">The arguments, as above.</typeparam>
    /// <typeparam name="TResult">The value's type.</typeparam>
    /// <param name="method">The command or query.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    /// <param name="decode">Reads the value.</param>
    /// <returns>A copy of the value, which shares nothing with the state.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TResult DikeCall<TArguments, TResult>(MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(encode);
        ArgumentNullException.ThrowIfNull(decode);
        ReadOnlySpan<byte> value = Calls.Call(_machine, method, LegalKey, arguments, encode);
        using MemoryPackReaderOptionalState? own =
            _machine.HasPackables ? MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        var reader = new MemoryPackReader(value, own ?? UntouchedStates.Reader);
        try
        {
            return decode(ref reader);
        }
        finally
        {
            reader.Dispose();
        }
    }

    internal ArgumentException Illegal() => IllegalKeys.Error($"A procedure cannot use this key of '{_machine.Name}': {KeyRing.Invalid(Key)}", "key");
}

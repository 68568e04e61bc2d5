using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>An effect with its codecs, so that a node can run it without knowing its types. Made by generated code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EffectHandler
{
    private readonly InvokeEffect<Task> _invoke;
    private readonly Func<Guid, Task?, string?, byte[]> _encode;

    private EffectHandler(
        MethodContract method, EffectAttribute options, InvokeEffect<Task> invoke, MethodContract? result, Func<Guid, Task?, string?, byte[]> encode)
        => (Method, Options, _invoke, Result, _encode) = (method, options, invoke, result, encode);

    internal MethodContract Method { get; }

    internal EffectAttribute Options { get; }

    internal MethodContract? Result { get; }

    /// <summary>An effect whose value, if it has one, is dropped.</summary>
    /// <param name="method">The effect.</param>
    /// <param name="options">A copy of its attribute.</param>
    /// <param name="invoke">Calls it.</param>
    /// <param name="result">The command that gets its result, or null.</param>
    /// <param name="encode">Writes the argument of that command.</param>
    /// <returns>The handler.</returns>
    public static EffectHandler WithoutValue(
        MethodContract method, EffectAttribute options, InvokeEffect<Task> invoke, MethodContract? result, Encode<EffectResult>? encode) =>
        new(method, options, invoke, result, (id, _, error) => encode is null ? [] : EncodedArguments.Of(new EffectResult(id, error), encode));

    /// <summary>An effect whose value goes to a command.</summary>
    /// <typeparam name="T">The value's type.</typeparam>
    /// <inheritdoc cref="WithoutValue"/>
    public static EffectHandler WithValue<T>(
        MethodContract method, EffectAttribute options, InvokeEffect<Task<T>> invoke, MethodContract result, Encode<EffectResult<T>> encode) =>
        new(method, options, invoke, result, (id, done, error) =>
            EncodedArguments.Of(new EffectResult<T>(id, done is Task<T> task ? task.GetAwaiter().GetResult() : default, error), encode));

    internal Task InvokeAsync(ReadOnlySpan<byte> arguments, EffectContext effect)
    {
        using MemoryPackReaderOptionalState state = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        var reader = new MemoryPackReader(arguments, state);
        return _invoke(ref reader, effect);
    }

    /// <summary>The arguments of the <see cref="Result"/> command, from a task of <see cref="InvokeAsync"/> that has succeeded.</summary>
    internal byte[] EncodeSuccess(Guid id, Task done) => _encode(id, done, null);

    internal byte[] EncodeFailure(Guid id, string error, bool mayHaveHappened, string? code = null) =>
        _encode(id, null, EffectErrors.ToStored(error, mayHaveHappened, code));
}

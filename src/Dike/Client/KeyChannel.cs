using Dike.Wire;
using MemoryPack;

namespace Dike.Client;

/// <summary>
/// One key of one machine, as generated clients see it: encodes arguments, sends, decodes the value. Holds no connection and no state but the command id
/// that its caller chose for the next command.
/// </summary>
internal sealed class KeyChannel : ICallChannel
{
    private readonly ClientShell _shell;
    private readonly MachineContract _machine;
    private readonly string _key;
    private readonly string _ring;
    private readonly TimeSpan _timeout;
    private readonly DikeCallOptions? _options;
    private object? _nextCommandId;

    /// <exception cref="ArgumentException">The key or an option is not legal.</exception>
    public KeyChannel(ClientShell shell, MachineContract machine, string key, DikeCallOptions? options)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (KeyRing.Invalid(key) is string wrong)
        {
            throw PageErrors.Mark(Fail.BadKey(wrong, nameof(key)));
        }

        if (options?.Timeout is TimeSpan timeout && timeout <= TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(nameof(options), timeout, "DikeCallOptions.Timeout must be greater than zero.");
        }

        if (options?.MaxWait is TimeSpan wait && (wait <= TimeSpan.Zero || wait > ClientSettings.MaxTimeout))
        {
            throw new ArgumentOutOfRangeException(nameof(options), wait, "DikeCallOptions.MaxWait must be greater than zero and at most one hour.");
        }

        if (options?.CommandId is CommandId id && (id.Sequence == 0 || id.SessionStart < 0))
        {
            throw Fail.BadCommandId(id, nameof(options));
        }

        if (options?.MaxStaleness is TimeSpan bound && bound < TimeSpan.FromMilliseconds(1))
        {
            throw new ArgumentOutOfRangeException(nameof(options), bound, "DikeCallOptions.MaxStaleness must be one millisecond or more.");
        }

        if (options?.IdempotencyKey is { } idempotencyKey && KeyRing.Invalid(idempotencyKey) is { } fault)
        {
            throw Fail.BadKey($"DikeCallOptions.IdempotencyKey is not valid. {fault}", nameof(options));
        }

        _shell = shell;
        _machine = machine;
        _key = key;
        _ring = options?.Ring ?? machine.Name;
        TimeSpan longest = options?.MaxWait ?? shell.Settings.Timeout;
        _timeout = options?.Timeout < longest ? options.Timeout.Value : longest;
        if (CallRetention.FindFault(options?.IdempotencyRetention, _timeout) is { } tooShort)
        {
            throw new ArgumentOutOfRangeException(nameof(options), options!.IdempotencyRetention, $"{tooShort}.");
        }

        _options = options;
        _nextCommandId = options is { IdempotencyKey: null } ? options.CommandId : null;
    }

    /// <summary>Takes the commands that are not waited for, instead of their being sent; null outside a transaction.</summary>
    public TransactionBuilder? Transaction { get; init; }

    public IRingChannel Ring => new RingChannel(_shell, this);

    public ClientShell Shell => _shell;

    public MachineContract Machine => _machine;

    public bool SkipsRejectedKeys => _options?.SkipRejectedKeys == true;

    /// <exception cref="ArgumentException">A codec refuses a value, or it holds a null or a set that its type does not allow.</exception>
    public static ReadOnlyMemory<byte> EncodeArguments<TArguments>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, bool hasPackables = true)
    {
        try
        {
            // Encoding comes first, because it refuses the cycles that the check would follow.
            ReadOnlyMemory<byte> encoded = EncodedArguments.OfCall(arguments, encode, hasPackables);
            if (method.FindFault?.Invoke(arguments) is { } fault)
            {
                throw new MemoryPackSerializationException(fault);
            }

            return encoded;
        }
        catch (MemoryPackSerializationException e)
        {
            throw Fail.BadArguments(method, e);
        }
    }

    /// <exception cref="ContractMismatchException">The bytes are no such value.</exception>
    public static TResult DecodeValue<TResult>(MethodContract method, ReadOnlySpan<byte> value, Decode<TResult> decode, bool hasPackables = true)
    {
        using MemoryPackReaderOptionalState? own = hasPackables ? MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        var reader = new MemoryPackReader(value, own ?? UntouchedStates.Reader);
        try
        {
            return decode(ref reader);
        }
        catch (MemoryPackSerializationException e)
        {
            throw Fail.BadValue(method, CommandId.None, method.IsQuery ? Outcome.NotApplied : Outcome.Applied, e);
        }
        finally
        {
            reader.Dispose();
        }
    }

    /// <summary>A call with the channel's key and options. A command takes the id that the caller chose, if that is still there.</summary>
    public KeyedRequest RequestOf(MethodContract method, ReadOnlyMemory<byte> arguments)
    {
        CommandId? userId = method.IsQuery || _nextCommandId is null ? null : (CommandId?)Interlocked.Exchange(ref _nextCommandId, null);
        return new KeyedRequest(_ring, _machine.Name, method, _options?.Consistency ?? method.Consistency, _key, arguments, userId)
        {
            Timeout = _shell.Settings.WaitsLong?.Invoke() == true && (_options?.Timeout ?? _options?.MaxWait) is null
                ? ClientSettings.MaxTimeout
                : _timeout,
            HasClientTimeout = (_options?.Timeout ?? _options?.MaxWait) is null,
            MaxStaleness = _options?.MaxStaleness ?? TimeSpan.Zero,
            Extras = _options?.IdempotencyKey is { } key && !method.IsQuery
                ? new CallExtras { IdempotencyKey = key, Retention = _options.IdempotencyRetention, Owner = _options.IdempotencyOwner }
                : null,
            Schema = _machine.Sheet is null ? null : _machine.Schema,
        };
    }

    public Task<TResult> CallAsync<TArguments, TResult>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(decode);
        return SendAsync(method, arguments, encode, new ValueCaller<TResult>(method, decode, _machine.HasPackables), cancellationToken);
    }

    public Task CallAsync<TArguments>(MethodContract method, TArguments arguments, Encode<TArguments> encode, CancellationToken cancellationToken) =>
        SendAsync(method, arguments, encode, new FrameCaller(), cancellationToken);

    public IAsyncEnumerable<TResult> WatchAsync<TArguments, TResult>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(encode);
        ArgumentNullException.ThrowIfNull(decode);
        KeyedRequest request = method.IsQuery
            ? RequestOf(method, EncodeArguments(method, arguments, encode, _machine.HasPackables))
            : throw new ArgumentException($"{_machine.Name}.{method.Name} is a command. Only queries can be watched.", nameof(method));
        return LongPoll.WatchAsync(_shell, request, value => DecodeValue(method, value.Span, decode, _machine.HasPackables), cancellationToken);
    }

    private Task<TResult> SendAsync<TArguments, TResult>(
        MethodContract method, TArguments arguments, Encode<TArguments> encode, Caller<TResult> caller, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(encode);
        ReadOnlyMemory<byte> encoded;
        try
        {
            encoded = EncodeArguments(method, arguments, encode, _machine.HasPackables);
        }
#pragma warning disable CA1031 // What a codec or a getter of the user's throws belongs to who awaits the call, like every other end of it.
        catch (Exception error)
#pragma warning restore CA1031
        {
            return Caller<TResult>.Failed(error);
        }

        Task<TResult> call = _shell.CallAsync(RequestOf(method, encoded), caller, cancellationToken);
        return method.IsQuery ? call : SentCommands.Note(call);
    }

    private sealed class ValueCaller<TResult>(MethodContract method, Decode<TResult> decode, bool hasPackables) : Caller<TResult>
    {
        protected override TResult ValueOf(Frame reply) => DecodeValue(method, ((CallResult)reply).Value.Span, decode, hasPackables);
    }
}

using System.Buffers;
using MemoryPack;

namespace Dike;

/// <summary>
/// The reusable part of a <see cref="MachineCall"/>: buffers and the outcome. A group keeps one; <see cref="Begin"/> resets it, and
/// the group reads the outcome before the next call. Of one call nothing that could change the bytes of another survives.
/// </summary>
/// <param name="hasPackables">See <see cref="MachineContract.HasPackables"/>.</param>
internal sealed class MachineCallScratch(bool hasPackables = true) : IDisposable
{
    private MemoryPackWriterOptionalState _writerState = MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
    private ArrayBufferWriter<byte> _result = new(256);
    private Func<CommandContext>? _makeContext;
    private CommandContext? _context;
    private QueryContext? _queryContext;

    public MemoryPackReaderOptionalState ReaderState { get; private set; } = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);

    /// <summary>The serialized value, valid until the next call.</summary>
    public ReadOnlySpan<byte> Result => _result.WrittenSpan;

    /// <summary>What the context of the coming query is made from.</summary>
    public (string Key, int Partition, long UtcTicks) Query { get; set; }

    /// <summary>The node's own settings of the machine, for queries.</summary>
    public Func<string?>? OwnSettings { get; init; }

    /// <inheritdoc cref="Dike.QueryContext.FindHeldOutcomes"/>
    public Func<string, HeldOutcome[]>? FindHeldOutcomes { get; set; }

    public QueryContext QueryContext => _queryContext ??= new(Query.Key, Query.Partition, new DateTimeOffset(Query.UtcTicks, TimeSpan.Zero))
    {
        Settings = OwnSettings?.Invoke(),
        FindHeldOutcomes = FindHeldOutcomes,
    };

    /// <summary>Set on a scratch that runs procedures. The methods that those call need another scratch.</summary>
    public IProcedureHost? ProcedureHost { get; init; }

    public ProcedureContext ProcedureContext =>
        field ??= new(this, ProcedureHost ?? throw new InvalidOperationException("A procedure cannot run without a host."));

    /// <summary>What the handler has logged; null if nothing.</summary>
    public List<HandlerLine>? Lines => _context?.Lines ?? _queryContext?.Lines;

    public bool IsCompleted { get; private set; }

    /// <summary>Whether the running command is another key's request.</summary>
    public bool IsAsked { get; set; }

    /// <summary>Called when a command has deleted its key and is about to succeed. It may throw a <see cref="DeletionRefusedException"/>.</summary>
    public Action<CommandContext>? CheckDeletion { get; init; }

    public bool IsUnknownMethod { get; set; }

    /// <summary>False while decoding: what is thrown until then is the caller's mistake, not the handler's.</summary>
    public bool ArgumentsDecoded { get; set; }

    public ReplyTail? Tail { get; private set; }

    public ReplyComputation? Computation { get; private set; }

    /// <summary>The context, if the handler asked for one.</summary>
    public CommandContext? ContextIfUsed => _context;

    public CommandContext Context => _context ??= _makeContext?.Invoke()
        ?? throw new InvalidOperationException("A query has no command context.");

    /// <summary>Says how the context of the coming call is made; null for queries.</summary>
    public void Prepare(Func<CommandContext>? makeContext) => _makeContext = makeContext;

    /// <summary>Resets everything for the coming call. The reader of its arguments is made after this, on the new <see cref="ReaderState"/>.</summary>
    public void Begin()
    {
        if (hasPackables)
        {
            RenewStates();
        }

        _result.ResetWrittenCount();
        _context = null;
        _queryContext = null;
        IsCompleted = false;
        IsUnknownMethod = false;
        ArgumentsDecoded = false;
        Tail = null;
        Computation = null;
    }

    public void Complete(ReplyTail? tail, ReplyComputation? computation)
    {
        // Here the handler cannot catch it, and the dispatch table still rolls its fields back.
        if (_context is { LacksLevel: true } && tail?.Code is null)
        {
            throw new OutboxNotActiveException();
        }

        if (_context is { IsForgotten: true } && tail?.Code is null)
        {
            CheckDeletion?.Invoke(_context);
        }

        if (IsAsked && tail is { IsDeferred: true })
        {
            throw new DeferredAskException();
        }

        IsCompleted = true;
        Tail = tail;
        Computation = computation;
    }

    public void Encode<T>(T value, Encode<T> encode)
    {
        var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref _result, _writerState);
        encode(ref writer, value);
        writer.Flush();
    }

    /// <summary>Takes a value that is written already.</summary>
    public void Write(ReadOnlySpan<byte> value) => _result.Write(value);

    public void Dispose() => Return(_writerState, ReaderState);

    private void RenewStates()
    {
        // MemoryPack numbers the objects of a type with circular references in these states, and the numbers are in the bytes. Queries run here too, and
        // on one replica only: numbers that went on from call to call would make the next command's value, which is replicated, differ between replicas.
        // Rented anew because a state that is only Reset() has lost its options; the pool resets what it is given back.
        // The old ones go back last, so that no exception on the way leaves this scratch with states that the pool lends to others.
        MemoryPackWriterOptionalState writerState = _writerState;
        MemoryPackReaderOptionalState readerState = ReaderState;
        _writerState = MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        ReaderState = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        Return(writerState, readerState);
    }

    private static void Return(IDisposable writerState, IDisposable readerState)
    {
        writerState.Dispose();
        readerState.Dispose();
    }
}

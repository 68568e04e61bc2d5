using System.Buffers;
using System.Runtime.CompilerServices;
using Dike.Benchmarks.Figures;
using MemoryPack;

namespace Dike.Benchmarks.Generated;

internal sealed record Payment(Guid Id, long Amount, string Account, byte[] Receipt);

[MemoryPackable]
internal sealed partial record PackedPayment(Guid Id, long Amount, string Account, byte[] Receipt);

/// <summary>Echoes, so that its client has both halves of the codecs: ours, and MemoryPack's own of an equal record.</summary>
[StateMachine]
internal sealed partial class Till
{
    [Command]
    public Payment Pay(Payment payment) => payment;

    [Command]
    public PackedPayment PayPacked(PackedPayment payment) => payment;
}

/// <summary>A client that sends nothing, and keeps what encodes and decodes the arguments of its last call. Both codecs run on the same writer and reader, without any lookup of formatters.</summary>
internal sealed class CodecRuns : IDikeClient, ICallChannel
{
    private readonly MemoryPackWriterOptionalState _writing = MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
    private readonly MemoryPackReaderOptionalState _reading = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
    private ArrayBufferWriter<byte> _buffer = new(1024);
    private Action? _encode;
    private Action? _decode;

    public IDikeAdmin Admin => throw new NotSupportedException("There is no cluster behind this client.");

    /// <summary>What was decoded last: so it has to be made.</summary>
    public object? Decoded { get; private set; }

    public static IEnumerable<Figure> Measure(GeneratedOptions options)
    {
        const int Size = 32;
        (CodecRuns own, CodecRuns peer) = (new(), new());
        _ = own.Till("key").PayAsync(new Payment(Guid.AllBitsSet, 1250, "DE02120300000000202051", new byte[Size]));
        _ = peer.Till("key").PayPackedAsync(new PackedPayment(Guid.AllBitsSet, 1250, "DE02120300000000202051", new byte[Size]));
        return
        [
            .. Loops.Compare(options, "encode", Size, own._encode!, "memorypack", peer._encode!),
            .. Loops.Compare(options, "decode", Size, own._decode!, "memorypack", peer._decode!),
            Figure.Of("dike", "bytes", Size, [own._buffer.WrittenCount]),
            Figure.Of("memorypack", "bytes", Size, [peer._buffer.WrittenCount]),
        ];
    }

    public TClient Get<TClient>(ClientContract<TClient> contract, string key, DikeCallOptions? options = null)
        where TClient : class => contract.Create(this);

    public Task<TResult> CallAsync<TArguments, TResult>(MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken)
    {
        _ = CallAsync(method, arguments, encode, cancellationToken);

        // As in Loops: one body serves both codecs, and must favour neither.
        _decode = [MethodImpl(MethodImplOptions.AggressiveOptimization)] () =>
        {
            var reader = new MemoryPackReader(_buffer.WrittenSpan, _reading);
            Decoded = decode(ref reader);
        };
        return Task.FromResult<TResult>(default!);
    }

    public Task CallAsync<TArguments>(MethodContract method, TArguments arguments, Encode<TArguments> encode, CancellationToken cancellationToken)
    {
        _encode = [MethodImpl(MethodImplOptions.AggressiveOptimization)] () =>
        {
            _buffer.ResetWrittenCount();
            var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref _buffer, _writing);
            encode(ref writer, arguments);
            writer.Flush();
        };
        return Task.CompletedTask;
    }
}

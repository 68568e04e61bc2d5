using System.Reflection;
using Dike.Client;
using MemoryPack;

namespace Dike.AspNetCore.Binding;

/// <summary>
/// A method of the generated client, which turns typed arguments into bytes and bytes into a typed result. So an HTTP call has the bytes of a
/// C# call. The codecs are private to generated code, and adding to that code would change the hash of every library that holds a machine.
/// </summary>
internal sealed class ClientMethod
{
    private readonly Func<ICallChannel, object> _create;
    private readonly MethodInvoker _invoker;
    private readonly bool _hasPackables;
    private readonly Func<byte[], object?>? _decode;

    private ClientMethod(MachineContract machine, MethodInfo method)
    {
        _create = machine.Client!.Create;
        _invoker = MethodInvoker.Create(method);
        _hasPackables = machine.HasPackables;
        Parameters = method.GetParameters()[..^1];
        Returned = method.ReturnParameter;

        var probe = new Tap(_hasPackables, encodes: false);
        _invoker.Invoke(_create(probe), NewArguments().AsSpan());
        Tag = probe.Method!.Tag;
        _decode = probe.Decode;
    }

    public uint Tag { get; }

    /// <summary>Those that travel.</summary>
    public ParameterInfo[] Parameters { get; }

    /// <summary>A <see cref="Task"/>, or a <see cref="Task{TResult}"/>.</summary>
    public ParameterInfo Returned { get; }

    public static Dictionary<uint, ClientMethod> AllOf(MachineContract machine) => machine.Client!.Interface.GetMethods()
        .Where(method => method.IsAbstract && method.ReturnType.IsAssignableTo(typeof(Task)))
        .Select(method => new ClientMethod(machine, method))
        .ToDictionary(method => method.Tag);

    /// <summary>Has a place for each parameter, and a last one for the cancellation token.</summary>
    public object?[] NewArguments() => new object?[Parameters.Length + 1];

    /// <summary>The bytes, and what a client refuses in the arguments.</summary>
    /// <exception cref="MemoryPackSerializationException">A codec refuses a value.</exception>
    public (byte[] Bytes, string? Fault) Encode(object?[] arguments)
    {
        var tap = new Tap(_hasPackables, encodes: true);
        _invoker.Invoke(_create(tap), arguments.AsSpan());
        return (tap.Bytes, tap.Fault);
    }

    public object? Decode(byte[] result) => _decode!(result);

    /// <summary>Takes one call of the generated client, and sends nothing. The client only passes the task on.</summary>
    private sealed class Tap(bool hasPackables, bool encodes) : ICallChannel
    {
        public MethodContract? Method { get; private set; }

        public byte[] Bytes { get; private set; } = [];

        public string? Fault { get; private set; }

        public Func<byte[], object?>? Decode { get; private set; }

        public Task<TResult> CallAsync<TArguments, TResult>(
            MethodContract method, TArguments arguments, Encode<TArguments> encode, Decode<TResult> decode, CancellationToken cancellationToken)
        {
            Decode = encodes ? null : DecoderOf(method, decode, hasPackables);
            _ = CallAsync(method, arguments, encode, cancellationToken);
            return null!;
        }

        public Task CallAsync<TArguments>(MethodContract method, TArguments arguments, Encode<TArguments> encode, CancellationToken cancellationToken)
        {
            Method = method;
            if (encodes)
            {
                Bytes = EncodedArguments.Of(arguments, encode, hasPackables);
                Fault = method.FindFault?.Invoke(arguments);
            }

            return Task.CompletedTask;
        }

        private static Func<byte[], object?> DecoderOf<TResult>(MethodContract method, Decode<TResult> decode, bool hasPackables) =>
            bytes => KeyChannel.DecodeValue(method, bytes, decode, hasPackables);
    }
}

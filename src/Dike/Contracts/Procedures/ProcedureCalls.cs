using System.Buffers;
using Dike.Wire;
using MemoryPack;

namespace Dike;

/// <summary>Checks what a running procedure asks for, and passes it to the host as bytes. One instance serves one procedure after another.</summary>
internal sealed class ProcedureCalls(IProcedureHost host)
{
    // One large call must not hold memory for good.
    private const int MaxKeptBytes = 64 << 10;

    private ArrayBufferWriter<byte> _arguments = new();
    private ProcedureContract _procedure = new(0);
    private string _name = "";
    private bool _isWriting;

    public IProcedureHost Host => host;

    public bool IsReadOnly { get; private set; }

    public void Begin(MachineContract machine, MethodContract method)
    {
        _procedure = machine.FindProcedure(method.Tag) ?? throw new InvalidOperationException(
            $"The procedure {machine.Name}.{method.Name} lacks the list of its calls. Rebuild its project, and fix the warnings of the generators.");
        _name = method.Name;
        IsReadOnly = method.IsQuery;
        if (_arguments.Capacity > MaxKeptBytes)
        {
            _arguments = new();
        }
    }

    /// <returns>The serialized value, valid until the next call.</returns>
    public ReadOnlySpan<byte> Call<TArguments>(
        MachineContract machine, MethodContract method, string key, TArguments arguments, Encode<TArguments> encode)
    {
        if (IsReadOnly && !method.IsQuery)
        {
            throw new InvalidOperationException($"The procedure '{_name}' is read-only, so it cannot call the command {machine.Name}.{method.Name}.");
        }

        if (method.IsProcedure || !_procedure.CanCall(method))
        {
            throw Unlisted(new ProcedureUse(machine, ProcedureUseKind.Method, method.Name));
        }

        // A lazy sequence among the arguments of another call makes this one. In older logs it overwrites those arguments.
        if (_isWriting && (IsReadOnly || host.Level >= FeatureLevels.NestedWrites))
        {
            return host.Call(machine, method, key, EncodedArguments.Of(arguments, encode, machine.HasPackables));
        }

        Write(arguments, encode, machine.HasPackables);
        return host.Call(machine, method, key, _arguments.WrittenSpan);
    }

    public void RequireUse(MachineContract machine, ProcedureUseKind kind, string name)
    {
        if (!_procedure.CanUse(machine, kind, name))
        {
            throw Unlisted(new ProcedureUse(machine, kind, name));
        }
    }

    private void Write<TArguments>(TArguments arguments, Encode<TArguments> encode, bool hasPackables)
    {
        _arguments.ResetWrittenCount();
        using MemoryPackWriterOptionalState? own = hasPackables ? MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        _isWriting = true;
        try
        {
            var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref _arguments, own ?? UntouchedStates.Writer);
            encode(ref writer, arguments);
            writer.Flush();
        }
        finally
        {
            _isWriting = false;
        }
    }

    private InvalidOperationException Unlisted(ProcedureUse use) => new(
        $"The procedure '{_name}' uses {use}, which its contract does not list. Pass the ProcedureContext only to static methods of its project.");
}

using System.Buffers;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Running;

/// <summary>A build of the machine Purse that has a contract and no code.</summary>
internal sealed class ContractAlone(string text) : MachineType
{
    public override MachineContract Contract { get; } = new("Purse", default, 1, 1, "", "ab12") { Text = text };

    public override string Build => "first";

    public override object Create() => throw new NotSupportedException();

    public override void Invoke(object machine, ref MachineCall call) => throw new NotSupportedException();

    public override void Export(object machine, ref ArrayBufferWriter<byte> output) => throw new NotSupportedException();

    public override object Import(ReadOnlySpan<byte> state) => throw new NotSupportedException();

    public override void Visit(object machine, SharedObjects shared) => throw new NotSupportedException();
}

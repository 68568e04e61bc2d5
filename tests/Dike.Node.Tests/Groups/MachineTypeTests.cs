using System.Buffers;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Groups;

public sealed class MachineTypeTests
{
    /// <summary>The state that a newer build has written begins as that of this one, if its new members come last: read so far and no further, it would look whole.</summary>
    [Fact]
    public void Import_BytesBehindTheLastMember_Refused()
    {
        var type = new MachineType<BlockingQueue>();
        var machine = new BlockingQueue();
        machine.Enqueue(5, CommandContext.ForTest());
        var state = new ArrayBufferWriter<byte>();
        type.Export(machine, ref state);
        Assert.Equal(5, ((BlockingQueue)type.Import(state.WrittenSpan)).Dequeue().Value);

        InvalidOperationException refused = Assert.Throws<InvalidOperationException>(() => type.Import([.. state.WrittenSpan, 0, 0, 0, 0]));

        Assert.StartsWith($"4 of the {state.WrittenCount + 4} bytes of a state of Dike.Node.Tests.Groups.BlockingQueue are left over", refused.Message, StringComparison.Ordinal);
    }
}

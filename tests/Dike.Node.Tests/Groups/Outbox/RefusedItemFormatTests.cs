using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Outbox;

public sealed class RefusedItemFormatTests
{
    [Fact]
    public void Refusals_PrecedeTheirItem()
    {
        var plain = new OutboxItem(WorkKind.Result, "key", 1, default);
        OutboxItem refused = plain with { Refusals = new(["a", "b"], Lost: "c") };
        byte[] golden = [.. Convert.FromHexString("15" + "02000000" + "0100000061" + "0100000062" + "01" + "0100000063"), .. Encode(plain)];

        Assert.Equal(golden, Encode(refused));
        Assert.Equal(golden, Encode(Payloads.Decode(golden, OutboxCodec.Read)));
    }

    private static byte[] Encode(OutboxItem item) => Payloads.Encode(writer => OutboxCodec.Write(writer, item)).ToArray();
}

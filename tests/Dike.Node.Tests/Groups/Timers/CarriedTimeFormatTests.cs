using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups.Timers;

/// <summary>The bytes of level 7, derived from the layout in docs/internals/outbox.md.</summary>
public sealed class CarriedTimeFormatTests
{
    [Fact]
    public void FailedTimer_EndsWithItsDueTime()
    {
        byte[] bytes = Convert.FromHexString("09" + "010000006b" + "02000000" + "00000000" + new string('0', 2 * 66) + "0500000000000000");
        var item = new OutboxItem(WorkKind.FailedTimer, "k", 2, default) { TimerDue = 5 };

        OutboxItem read = Payloads.Decode(bytes, OutboxCodec.Read);

        Assert.Equal(bytes, Payloads.Encode(writer => OutboxCodec.Write(writer, item)).ToArray());
        Assert.Equal((WorkKind.FailedTimer, 5L), (read.Kind, read.TimerDue!.Value));
    }

    [Fact]
    public void Delivery_MayEndWithTheSendersTime()
    {
        var delivery = new Delivery(SystemCommandKind.Messages, 1, 7, "ring", []);
        byte[] bytes = [.. delivery.Encode().Span, 5, 0, 0, 0, 0, 0, 0, 0];

        Assert.Equal(bytes, (delivery with { SentAt = 5 }).Encode().ToArray());
        Assert.Equal(5, ((Delivery)SystemCommands.Decode(bytes)).SentAt);
        Assert.Null(((Delivery)SystemCommands.Decode(delivery.Encode().Span)).SentAt);
    }
}

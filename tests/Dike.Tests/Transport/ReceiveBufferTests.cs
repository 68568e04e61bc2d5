using Dike.Transport;

namespace Dike.Tests.Transport;

public sealed class ReceiveBufferTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void Room_ReadsFillIt_GrowsToALimitAndKeepsWhatWaits(int left)
    {
        var buffer = new ReceiveBuffer();
        foreach (int kibibytes in (int[])[16, 32, 64, 128, 128])
        {
            byte[] waiting = buffer.Waiting.ToArray();
            Span<byte> room = buffer.Room().Span;
            Assert.Equal(waiting, buffer.Waiting.ToArray());
            Assert.Equal(kibibytes << 10, waiting.Length + room.Length);
            room.Fill((byte)kibibytes);
            buffer.Received(room.Length);
            buffer.Take(buffer.Waiting.Length - left);
        }
    }
}

using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Tests.Groups;

/// <summary>Keys and values that share memory keep their contents.</summary>
public sealed class SharedMemoryTests
{
    [Fact]
    public void Copy_ValuesOfAllSizes_NoneOverwritesAnother()
    {
        var values = new ResultValues();
        byte[][] originals = [.. Enumerable.Range(0, 200).Select(index => Enumerable.Repeat((byte)index, index % 20).ToArray())];

        ReadOnlyMemory<byte>[] copies = [.. originals.Select(value => values.Copy(value))];

        Assert.Equal(originals, copies.Select(copy => copy.ToArray()));
    }

    [Theory]
    [InlineData("k", 64, true)]
    [InlineData("k", 65, false)]
    [InlineData("k\u00e9", 1, false)]
    public void String_ShortAsciiKeyIsLive_IsReused(string part, int times, bool isReused)
    {
        string key = string.Concat(Enumerable.Repeat(part, times));
        ReadOnlyMemory<byte> bytes = Payloads.Encode(writer => writer.String(key));
        var live = new MachineCache(new CacheLimits());
        Assert.Equal(key, new WireReader(bytes.Span).String(100, live));
        live.Add(key, new KeptMachine(new object()));

        string read = new WireReader(bytes.Span).String(100, live);

        Assert.Equal((key, isReused), (read, ReferenceEquals(key, read)));
    }
}

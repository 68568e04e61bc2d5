using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using MemoryPack;

namespace Dike.Generators.Tests.Codecs;

/// <summary>Lengths at which MemoryPack before 1.22 read beyond the bytes that it had. The same bytes are ordinary data elsewhere.</summary>
public sealed class PackableArgumentTests
{
    private static readonly MachineProbe Probe = MachineProbe.Of(
        Consumer.Of("""
            using MemoryPack;

            [MemoryPackable]
            public sealed record Note(int Number, byte[]? Bytes, string? Text) : IMemoryPackable<Note>
            {
                public static void RegisterFormatter() { }
                public static void Serialize<T>(ref MemoryPackWriter<T> writer, scoped ref Note? value)
                    where T : System.Buffers.IBufferWriter<byte> { writer.WriteUnmanaged(value!.Number); writer.WriteUnmanagedArray(value.Bytes); writer.WriteString(value.Text); }
                public static void Deserialize(ref MemoryPackReader reader, scoped ref Note? value) => value = new(reader.ReadUnmanaged<int>(), reader.ReadUnmanagedArray<byte>(), reader.ReadString());
            }

            [MemoryPackable(GenerateType.VersionTolerant)]
            public sealed record Tolerant : IMemoryPackable<Tolerant>
            {
                public static void RegisterFormatter() { }
                public static void Serialize<T>(ref MemoryPackWriter<T> writer, scoped ref Tolerant? value) where T : System.Buffers.IBufferWriter<byte> => writer.WriteVarInt(0);
                public static void Deserialize(ref MemoryPackReader reader, scoped ref Tolerant? value) { reader.Advance(reader.ReadVarIntInt32()); value = new(); }
            }

            [StateMachine] public partial class M { [Command] public void Skip(Tolerant one, byte next) { } [Command] public (long, List<Note>, int) Echo(long first, List<Note> notes, int last = 1) => (first, notes, last); }
            """).Load(),
        "M");

    [Theory]
    [InlineData("00000080")]
    [InlineData("01000080")]
    [InlineData("02000080")]
    [InlineData("03000080")]
    [InlineData("04000080")]
    public void Invoke_HostileLengthOfAText_Refused(string length)
    {
        foreach (string behind in (string[])["", "00000000", "0000000061626364"])
        {
            Assert.Throws<MemoryPackSerializationException>(() => Echo("0000008000000080" + "01000000" + "00000080" + "FFFFFFFF" + length + behind));
        }
    }

    [Theory]
    [InlineData("0000008000000080" + "01000000" + "00000080" + "FFFFFFFF" + "FEFFFFFF0100000061" + "00000080")]
    [InlineData("0100000000000000" + "02000000" + "00000000" + "06000000800000008001" + "00000000" + "03000080" + "00000000" + "FFFFFFFF" + "05000000")]
    public void Invoke_TheSameBytesAsData_Arrive(string arguments) => Assert.Equal(arguments, Echo(arguments));

    /// <summary>One byte back, the length itself would be read again as the next argument.</summary>
    [Fact]
    public void Invoke_NegativeLengthOfAMemberToSkip_Refused() => Assert.Throws<MemoryPackSerializationException>(() => Probe.Invoke(Probe.Create(), WireNames.TagOf("Skip"), [0xFF]));

    private static string Echo(string arguments) => Convert.ToHexString(Probe.Invoke(Probe.Create(), WireNames.TagOf("Echo"), Convert.FromHexString(arguments)).Value);
}

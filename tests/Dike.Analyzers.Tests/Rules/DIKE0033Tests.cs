using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0033Tests
{
    [Theory]
    [InlineData("[Command] public string A() => [|Environment.MachineName|];")]
    [InlineData("[Command] public string A() => [|new StringBuilder().AppendLine(name)|] + [|Environment.NewLine|];", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public unsafe int A() => [|sizeof(nint)|] + sizeof(long);")]
    [InlineData("[Command] public void A() => _ = [|new System.IO.Compression.GZipStream(new MemoryStream(), System.IO.Compression.CompressionMode.Compress)|];", DiagnosticSeverity.Warning)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0033", members, severity);

    [Theory]
    [InlineData("""[Command] public string A() => name.ReplaceLineEndings("\n") + '\n';""")]
    [InlineData("""[Command] public void A() => throw new InvalidOperationException("a" + Environment.NewLine);""")]
    [InlineData("[Command] public int A(byte[] packed) => new System.IO.Compression.GZipStream(new MemoryStream(packed), System.IO.Compression.CompressionMode.Decompress).ReadByte();")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

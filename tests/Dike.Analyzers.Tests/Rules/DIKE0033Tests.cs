using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0033Tests
{
    [Theory]
    [InlineData("[Command] public string A() => [|Environment.MachineName|];")]
    [InlineData("[Command] public string A() => [|new StringBuilder().AppendLine(name)|] + [|Environment.NewLine|];", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public unsafe int A() => [|sizeof(nint)|] + sizeof(long);")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0033", members, severity);

    [Theory]
    [InlineData("""[Command] public string A() => name.ReplaceLineEndings("\n") + '\n';""")]
    [InlineData("""[Command] public void A() => throw new InvalidOperationException("a" + Environment.NewLine);""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

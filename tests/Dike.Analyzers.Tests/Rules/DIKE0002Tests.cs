using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0002Tests
{
    [Fact]
    public Task Handler_DrawsRandom_IsFlagged() => Verify.MachineAsync("""
        private int roll;
        [Command] public void Roll() => roll = {|DIKE0002:Random.Shared|}.Next(6) + {|DIKE0002:new Random()|}.Next(6);
        """);

    [Fact]
    public Task Handler_DrawsFromContext_IsQuiet() => Verify.MachineAsync("""
        private int roll;
        [Command] public void Roll(CommandContext context) => roll = context.Random.Next(6);
        """);

    [Fact]
    public Task Handler_SignsWithoutSaltOrChecksASignature_IsQuiet() => Verify.MachineAsync("""
        [Command] public bool Sign(byte[] text) => Sign(null!, text);
        private static bool Sign(System.Security.Cryptography.RSA key, byte[] text) =>
            key.VerifyHash(text, key.SignHash(text, default, System.Security.Cryptography.RSASignaturePadding.Pkcs1), default, System.Security.Cryptography.RSASignaturePadding.Pss);
        """);

    [Fact]
    public Task Handler_MaySignWithSalt_IsFlagged() => Verify.MachineAsync("""
        [Command] public byte[] Sign(byte[] text, bool modern) => {|DIKE0002:Key!.SignHash(text, default, modern ? System.Security.Cryptography.RSASignaturePadding.Pss : System.Security.Cryptography.RSASignaturePadding.Pkcs1)|};
        private static System.Security.Cryptography.RSA? Key => null;
        """);

    [Fact]
    public Task Handler_ShufflesWithLinq_IsFlagged() => Verify.MachineAsync("""
        private int[] cards = [1, 2, 3];
        [Command] public void Deal() => cards = {|DIKE0002:cards.Shuffle()|}.ToArray();
        """);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("1, count + 6", "[Command] public int A(CommandContext context) => context.Random.Next(1, count + 6);")]
    [InlineData("toExclusive: 6", null)]
    public Task Fix_OfASecureNumber_KeepsItsBounds(string bounds, string? expected) =>
        Shop.FixesAsync<DIKE0002Fix>($"[Command] public int A() => System.Security.Cryptography.RandomNumberGenerator.GetInt32({bounds});", expected);

    [Fact]
    public Task Handler_MakesKey_IsFlagged() => Verify.MachineAsync("""
        private byte[] key = [];
        [Command] public void Make() => key = {|DIKE0002:System.Security.Cryptography.RandomNumberGenerator.GetBytes(16)|};
        """);

    [Fact]
    public async Task SeededRandom_InHandler_IsWarning()
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine(
            "private int roll; [Command] public void Roll() => roll = new Random(42).Next(6);")));
        Assert.Equal(("DIKE0002", DiagnosticSeverity.Warning), (diagnostic.Id, diagnostic.Severity));
    }

    [Fact]
    public async Task SeededRandom_AsField_IsError()
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine("[Transient] private readonly Random random = new(42);")));
        Assert.Equal(("DIKE0002", DiagnosticSeverity.Error), (diagnostic.Id, diagnostic.Severity));
    }
}

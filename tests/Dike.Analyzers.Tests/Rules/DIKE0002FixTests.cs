using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0002FixTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(
        "[Command] public int A() => Random.Shared.Next(6) + new Random().Next(1, 7);",
        "[Command] public int A(CommandContext context) => context.Random.Next(6) + context.Random.Next(1, 7);")]
    [InlineData(
        "[Command] public void A(CommandContext c) { var dice = new Random(); dice.Shuffle(slots); }",
        "[Command] public void A(CommandContext c) { var dice = c.Random; dice.Shuffle(slots); }")]
    [InlineData("[Command] public void A(byte[] b) => Random.Shared.NextBytes(b);", null)]
    [InlineData("[Command] public int A() { Random dice = new Random(); return dice.Next(6); }", null)]
    [InlineData("[Command] public int A(CommandContext c) => Random.Shared.Next();", "[Command] public int A(CommandContext c) => c.Random.Next();")]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<DIKE0002Fix>(members, expected);
}

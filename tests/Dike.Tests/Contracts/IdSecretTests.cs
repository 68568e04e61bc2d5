using System.Globalization;
using Dike.Workflows;

namespace Dike.Tests.Contracts;

/// <summary>The expected values follow from docs/internals/formats.md, with another implementation of SHA-256.</summary>
public sealed class IdSecretTests
{
    [Fact]
    public void Context_WithASecret_DrawsTheSameValuesForGood()
    {
        CommandContext context = Keyed();

        Assert.Equal(Guid.Parse("8fb3a246-a19b-471f-8822-26b1438fdaad"), context.NewGuid());
        Assert.Equal(Guid.Parse("bdcd1da1-9570-4816-87bb-6916bd4b0313"), context.NewGuid());
        Assert.Equal("8565658570380a9134f5dd8c51794de1", context.NewSecret()!.Value.ToString("x32", CultureInfo.InvariantCulture));
        Assert.Equal(Guid.Parse("18e60179-9574-47b4-b94f-698697d9b7db"), CommandContext.IdFrom("clé", context.Secret));
    }

    [Fact]
    public void NewGuid_WithASecret_LeavesRandomAlone()
    {
        CommandContext context = Keyed();
        context.NewGuid();

        Assert.Equal(Keyed().Random.Next(), context.Random.Next());
    }

    [Fact]
    public void NewGuid_AfterTheCommand_Throws()
    {
        CommandContext context = Keyed();
        context.Freeze();

        Assert.Contains("in the handler", Assert.Throws<InvalidOperationException>(() => context.NewGuid()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void History_WithASecret_HasFormat2_AndOtherwiseTheBytesOfFormat1()
    {
        var history = new WorkflowHistory { Phase = WorkflowPhase.Running, Pin = "ab", Seed = 5 };
        byte[] plain = [.. HistoryCodec.Write(history)];
        history.Rules = WorkflowRules.Scopes;
        history.Secret = new IdSecret(new UInt128(1, 2));
        byte[] keyed = [.. HistoryCodec.Write(history)];

        Assert.Equal(1, plain[0]);
        Assert.Equal([.. Convert.FromHexString("02020100000000000000020000000000000000000000"), .. plain[1..]], keyed);
        Assert.Equal(history.Secret, HistoryCodec.Read([.. keyed]).Secret);
        Assert.Equal(WorkflowRules.Initial, HistoryCodec.Read([.. plain]).Rules);
        Assert.Throws<Dike.Wire.InvalidFrameException>(() => HistoryCodec.Read([2, 5, .. keyed[2..]]));
    }

    private static CommandContext Keyed() => new("Test", 0, "key", index: 9, 1, default, seed: 5, default) { Secret = new IdSecret(7) };
}

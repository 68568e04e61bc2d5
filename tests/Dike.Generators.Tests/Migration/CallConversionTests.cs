using Dike.Migration;

namespace Dike.Generators.Tests.Migration;

public sealed class CallConversionTests
{
    private static readonly MachineSchema Old = Builds.Build("""
        public record View(byte M); public record Named(byte A);
        [Command] public View Put(byte a, byte b) => new(a);
        [Command] public Named Other(byte a) => new(a);
        public record struct Receipt(byte M);
        [Effect] static Task Mail(byte a) => null!;
        [Command(Internal = true)] void Counted(EffectResult<byte> r) { }
        [Command(Internal = true)] void Paid(EffectResult<Receipt> r) { }
        """).Contract.Schema;

    private static readonly MachineSchema New = Builds.Build("""
        public record View(byte M) { public byte A { get; init; } = Five(); static byte Five() => 5; } public record Named(byte B);
        [Command] public View Put(byte b, short a, byte c = 7) => new(b);
        [Command] public Named Other(byte a, byte required) => new(a);
        public record Invoice([RenamedFrom("M")] short N, byte A = 4);
        [Effect] static Task Mail(short a, byte b = 7) => null!;
        [Command(Internal = true)] void Counted(EffectResult<short> r) { }
        [Command(Internal = true)] void Paid(EffectResult<Invoice> r) { }
        """).Contract.Schema;

    [Fact]
    public void Effects_AndTheirResults_ConvertLikeArguments()
    {
        byte[] succeeded = [255, 255, 255, 255, .. new byte[16]];
        byte[] failed = [0, 0, 0, 0, .. new byte[16]];

        Assert.Equal([1, 0, 7], ValueConverter.ForArguments(Old, New, "Mail")!.Convert([1]));
        Assert.Equal([.. succeeded, 1, 9, 0], ValueConverter.ForArguments(Old, New, "Counted")!.Convert([.. succeeded, 1, 9]));
        Assert.Equal([.. succeeded, 2, 4, 9, 0], ValueConverter.ForArguments(Old, New, "Paid")!.Convert([.. succeeded, 1, 9]));
        Assert.Equal([.. failed, 255], ValueConverter.ForArguments(Old, New, "Paid")!.Convert([.. failed, 0]));
    }

    [SlowFact]
    public void Arguments_GoByName_AndLoseNothing()
    {
        Assert.Equal([2, 1, 0, 7], ValueConverter.ForArguments(Old, New, "Put")!.Convert([1, 2]));
        Assert.Equal([1, 2], ValueConverter.ForArguments(New, Old, "Put")!.Convert([2, 1, 0, 7]));
        Assert.Throws<MigrationException>(() => ValueConverter.ForArguments(New, Old, "Put")!.Convert([2, 1, 0, 8]));
        Assert.Throws<MigrationException>(() => ValueConverter.ForArguments(Old, New, "Other")!.Convert([1]));
    }

    [Fact]
    public void Results_GainAndDropMembers_ButNotBoth()
    {
        Assert.Equal([2, 5, 1], ValueConverter.ForResult(Old, New, "Put")!.Convert([1, 1]));
        Assert.Equal([1, 1], ValueConverter.ForResult(New, Old, "Put")!.Convert([2, 9, 1]));
        Assert.Throws<MigrationException>(() => ValueConverter.ForResult(New, Old, "Other")!.Convert([1, 9]));
    }
}

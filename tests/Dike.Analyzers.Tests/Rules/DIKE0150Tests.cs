using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0150Tests
{
    private const string Sent = "[Command] public void A(T sent) { }";
    private const string Future = "public record T(DateTime At) { public DateTime At { get; } = At > DateTime.UtcNow ? At : throw new Exception(); }";

    [SampledTheory]
    [InlineData(Future, "DIKE0150 new T() → T.At → DateTime.UtcNow")]
    [InlineData(Future, "DIKE0150 new T()", "private T? held; [Command] public void A() => held = null;")]
    [InlineData(Future, "", "[Query] public int A(T asked) => 1;")]
    [InlineData("public class T { public T(long at) { long now = Environment.TickCount; ArgumentOutOfRangeException.ThrowIfLessThan(at, now); At = at; } "
        + "public long At { get; } }", "DIKE0150 new T() → Environment.TickCount")]
    [InlineData("public record T(int At) { public int At { get; } = Check(At); "
        + "static int Check(int at) { if (at < Environment.TickCount) throw new Exception(); return at; } }", "DIKE0150 new T() → T.At → T.Check")]
    [InlineData("public record T(int[] All) { public int[] All { get; } = [.. All, Environment.TickCount]; }", "DIKE0150 new T() → T.All")]
    [InlineData("public class T { public int[] All { get; set => field = [.. value, Environment.TickCount]; } = []; }", "DIKE0150 T.All")]
    [InlineData("public record T(int[] All) { public Guid Id { get; init; } = Guid.NewGuid(); }", "")]
    [InlineData("public record T(Guid Id) { public Guid Id { get; } = Id == default ? Guid.NewGuid() : Id; }", "")]
    [InlineData("public class T { public T() { var now = DateTime.UtcNow; Made = now; Seen = now; } "
        + "public DateTime Made { get; set; } public DateTime Seen { get; set; } }", "")]
    [InlineData("public class T { public T(string name) { ArgumentNullException.ThrowIfNull(name); Name = name; Id = Guid.NewGuid(); } "
        + "public string Name { get; } public Guid Id { get; set; } }", "")]
    public async Task Type_OfAnotherProject_IsReportedIfAReaderCanDiffer(string type, string expected, string members = Sent)
    {
        CSharpCompilation machine = AnalyzerRun.Compile(Shop.Source(members));

        AssertSays(expected, await BuildAsync(machine, Library(type)));
    }

    [Fact]
    public Task Type_OfTheSameProject_IsFlagged() => Shop.FlagsAsync("DIKE0150", """
        [Command] public void A(Due [|due|]) { }
        public class Due { public Due(int at) { if (at < Environment.TickCount) throw new Exception(); At = at; } public int At { get; } }
        """);
}

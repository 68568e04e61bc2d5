using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Emit;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0125Tests
{
    /// <summary>The shape of the API in Dike.AspNetCore, which these tests do not reference.</summary>
    private const string Api = """

        static class DikeApiExtensions
        {
            public static void MapDike<T>(this string[] app, string prefix, Action<DikeApiBuilder> configure) { }
        }

        namespace Dike
        {
            class DikeApiBuilder
            {
                public DikeApiBuilder Expose(params string[] methods) => this;
                public DikeApiBuilder ExposePages(string? query = null) => this;
                public DikeApiBuilder ExposeEvents() => this;
            }
        }
        """;

    private const string Types = """
        public sealed class Login { private int _pin; public string Name { get; set; } = ""; public bool Is(int pin) => pin == _pin++; }
        public sealed class Money { private readonly long _cents; public Money(long cents) => _cents = cents; public long Cents => _cents; }
        public sealed record Seen(Login[] Logins);

        [StateMachine, Publishes<Seen>] public sealed partial class M
        {
            [Query("Who")] public Seen Owner() => new([]);
            [Command] public Reply<Login> Renew() => new Login();
            [Query] public Money Balance() => new(1);
            [Command] public void Set(Login login) { }
        }

        """;

    private const string Routes = """
        static class Routes
        {
            static void Map(string[] app, string name, Action<DikeApiBuilder> shared)
            {
                app.MapDike<M>("", api => api.Expose("Balance", nameof(M.Set)).ExposePages());
                app.MapDike<M>("", api => api.Expose("Balance", "Who")); // DIKE0125 of Who see Login._pin
                app.MapDike<M>("", api => api.Expose(nameof(M.Renew))); // DIKE0125 of Renew
                app.MapDike<M>("", api => api.ExposePages("Owner")); // DIKE0125 of Who
                app.MapDike<M>("", api => api.ExposeEvents()); // DIKE0125 of the events
                app.MapDike<M>("", api => api.Expose(name)); // DIKE0125 _pin
                app.MapDike<M>("", shared); // DIKE0125 _pin
            }
        }
        """;

    [Fact]
    public Task Member_IsReportedWhereARouteShowsIt() => MarkedLines.AssertAsync(Verify.WithUsings(Types + Routes + Api));

    [Fact]
    public Task Member_OfAReferenceAssembly_IsReportedToo()
    {
        using var image = new MemoryStream();
        EmitResult emitted = AnalyzerRun.Generate(AnalyzerRun.Compile(Verify.WithUsings(Types)).WithAssemblyName("Library"))
            .Emit(image, options: new(metadataOnly: true, includePrivateMembers: false), cancellationToken: TestContext.Current.CancellationToken);

        Assert.True(emitted.Success);
        return MarkedLines.AssertAsync(Verify.WithUsings(Routes + Api), MetadataReference.CreateFromImage(image.ToArray()));
    }

    [Fact]
    public async Task Page_ItsExamples_AreTrue()
    {
        string page = await File.ReadAllTextAsync(Repository.PathOf("analyzers/rules/DIKE0125.md"), TestContext.Current.CancellationToken);
        await Assert.AllAsync(page.Split("```csharp\n").Skip(1).Select(block => block.Split("```")[0].Split('\n', 2)), lines =>
            MarkedLines.AssertAsync(Verify.WithUsings($"static class R {{ static void Map(string[] app) {{\n{lines[0]}\n}} }}{lines[1]}{Api}")));
    }
}

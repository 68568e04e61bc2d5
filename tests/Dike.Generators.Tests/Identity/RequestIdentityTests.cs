using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Identity;

/// <summary>One pair of builds, which differ in every <c>#</c>. The commands that must notice are named <c>Changed…</c>.</summary>
public sealed class RequestIdentityTests
{
    private const string Library = """
        public static class Http { public static Task Post() => Task.Delay(#); }
        [StateMachine] public partial class Far
        {
            [Command] public int Put(int n) => #;
            [Command] public void Fill(int n = #) { }
        }
        """;

    private const string Project = """
        record Item(int N) { public int Fee { get; } = #; }
        [StateMachine("ring#")] partial class Moved { [Command] public void Put() { } }
        [StateMachine] partial class Helper { public static int Fee() => 1; [Effect] public static Task Mail() => Task.Delay(#); }
        [StateMachine] partial class Near
        {
            [Command] public int Put(int n) => #;
            [Command] public void Fill(int n = #) { }
            [Command] public void Keep(Item item) { }
        }

        [StateMachine] partial class M
        {
            [Effect(Timeout = "#s")] static async Task Mail(int n) { await Http.Post(); await Task.Delay(#); }
            [Effect] static Task Fill(int n = #) => null!;
            [Effect("name#")] static Task Named() => null!;
            [Effect] static Task Keep(Item item) => null!;

            [Command] public int Start(CommandContext c) { var id = c.Start(this).Mail(n: 1); return id.ToString().Length; }
            [Command] public void SendNear(CommandContext c) { Schedule<Near> to = c.Send<global::Near>("k"); to.Put(1); }
            [Command] public void SendFar(CommandContext c) => c.Send<Far>("k").Put(1);
            [Command(Internal = true)] void Got(AskResult<int> r) { }
            [Command] public string AskNear(CommandContext c) => c.Ask<Near>("k", nameof(Got)).Put(1).ToString();
            [Command] public string AskFar(CommandContext c) => c.Ask<Far>("k", nameof(Got)).Put(1).ToString();
            [Command] public void ChangedAskedType(CommandContext c) => c.Ask<Near>("k", "Got").Keep(new(1));
            [Command] public void ChangedAskedDefault(CommandContext c) => c.Ask<Far>("k", "Got").Fill();
            [Command] public void ChangedAskedRing(CommandContext c) => c.Ask<Moved>("k", "Got").Put();
            [Command] public int Help() => Helper.Fee();
            [Command] public void ChangedCall() => Mail(1);
            [Command] public void ChangedOtherCall() => Helper.Mail();
            [Command] public void ChangedDefault(CommandContext c) => c.Start(this).Fill();
            [Command] public void ChangedName(CommandContext c) => c.Start(this).Named();
            [Command] public void ChangedType(CommandContext c) => c.Start(this).Keep(new(1));
            [Command] public void ChangedNearDefault(CommandContext c) => c.Send<Near>("k").Fill();
            [Command] public void ChangedNearType(CommandContext c) => c.Send<Near>("k").Keep(new(1));
            [Command] public void ChangedFarDefault(CommandContext c) => c.Send<Far>("k").Fill();
            [Command] public void ChangedRing(CommandContext c) => c.Send<Moved>("k").Put();
        }
        """;

    [Fact]
    public void A_command_follows_the_signature_of_what_it_starts_or_sends_but_not_the_code() => Assert.Equal(
        Project.Split(' ', '(').Where(word => word.StartsWith("Changed", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
        BuiltCode.Changed(Build('1'), Build('2')).Split(", ").Select(part => part.Split(' ')[^1]));

    private static string Build(char edit)
    {
        byte[] library = BuiltCode.Emit(Consumer.Generated(Consumer.Compile(Library.Replace('#', edit)).WithAssemblyName("Library")));
        CSharpCompilation project = Consumer.Compile(Project.Replace('#', edit));
        return BuiltCode.Of(project.AddReferences(MetadataReference.CreateFromImage(library)), library);
    }
}

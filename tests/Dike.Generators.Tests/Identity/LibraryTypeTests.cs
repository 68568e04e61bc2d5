using System.Reflection;
using Dike.Cli.Contracts;
using Dike.Generators.Identity;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Deploys;
using Dike.Workflows;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Identity;

/// <summary>A workflow may use any type of another project or of a package, whatever that type inherits from .NET.</summary>
public sealed class LibraryTypeTests : IDisposable
{
    private const string Types = """
        public sealed record Parcel(string To) { public bool IsLocal => To.Length < 4; }
        public enum Speed { Slow, Fast }
        [Flags] public enum Extras : byte { None, Gift }
        public readonly record struct Money(long Cents);
        public struct Size : IComparable<Size> { public int Width; public int CompareTo(Size other) => Width - other.Width; }
        public sealed record Box<T>(T Content, List<T> Spares);
        public interface IRule : IDisposable { int Apply(int cents) => cents + 1; }
        public sealed class Rule : IRule { public void Dispose() { } }
        public static class Outer { public sealed record Inner(Outer.Kind Kind); public enum Kind { Plain } }
        public sealed class Lines : List<Parcel>;
        public sealed class Refused() : InvalidOperationException("No");
        public delegate int Fee(int cents);
        public static class Speeds { public static IEnumerable<Speed> All() { yield return Speed.Fast; } }
        """;

    private const string Between = "public static class Desk { public static bool Takes(string to) => new Parcel(to).IsLocal; }";

    private const string Workflow = """
        using Dike.Workflows;
        [StateMachine] public partial class M
        {
            [Workflow] static async WorkflowTask<int> Go(Parcel parcel, Speed speed, WorkflowContext<M> flow)
            {
                Money money = await flow.Start().Send(new Box<Outer.Inner>(new(Outer.Kind.Plain), []), Extras.Gift, new Size());
                using IRule rule = new Rule();
                Fee fee = cents => rule.Apply(cents);
                if (money.Cents < new Lines { parcel }.Count || !Desk.Takes("ann")) throw new Refused();
                return fee(Speeds.All().Count(one => one == speed));
            }

            [Effect] static Task<Money> Send(Box<Outer.Inner> box, Extras extras, Size size) => Task.FromResult(new Money(5));
        }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-library-types-");

    public void Dispose() => _folder.Delete(recursive: true);

    [SlowTheory]
    [InlineData("public sealed class Rule", "public sealed record Unused; public sealed class Rule", "")]
    [InlineData("To.Length < 4", "!(To.Length < 4)", "the code that it calls in Types")]
    [InlineData("Width - other.Width", "other.Width - Width", "the code that it calls in Types")]
    public void Workflow_WithEveryKindOfType_SeesTheEditsThatItReaches(string before, string after, string changes)
    {
        BuiltWorkflow original = BuildWith(Types, "old");
        BuiltWorkflow edited = BuildWith(Types.Replace(before, after, StringComparison.Ordinal), "new");

        Assert.Equal(["Between", "Types"], original.Outline!.Variants[0].Libraries.Select(one => one.Label.Split(' ')[^1]));
        Assert.Equal(changes, string.Concat(CodeStamp.Of(original.Outline, []).FindChanges(edited.Outline!)));
    }

    /// <summary>Published packages have IL that no small example has.</summary>
    [Theory]
    [InlineData("xunit.v3.assert")]
    [InlineData("Cronos")]
    public void Package_EveryTypeAndMember_CanBeFollowed(string name)
    {
        PortableExecutableReference package = MetadataReference.CreateFromFile(Assembly.Load(name).Location);
        CSharpCompilation project = Consumer.Compile().AddReferences(package);
        var assembly = (IAssemblySymbol)project.GetAssemblyOrModuleSymbol(package)!;
        using var reach = new LibraryReach(new LibraryFiles(project, []));

        Assert.Equal("the code that it calls in " + name, Assert.Single(reach.MarksOf(AllIn(assembly.GlobalNamespace))).Label);
    }

    private static IEnumerable<ISymbol> AllIn(INamespaceOrTypeSymbol owner) =>
        owner.GetMembers().SelectMany(member => member is INamespaceOrTypeSymbol nested ? AllIn(nested).Prepend(member) : [member]);

    private BuiltWorkflow BuildWith(string types, string folder)
    {
        MetadataReference first = Save(Consumer.Compile(types).WithAssemblyName("Types"), folder);
        MetadataReference second = Save(Consumer.Compile(Between).WithAssemblyName("Between").AddReferences(first), folder);
        return Assert.Single(BuiltProject.Of(Consumer.Compile(Workflow).AddReferences(first, second)).Machines["M"].Workflows);
    }

    private PortableExecutableReference Save(CSharpCompilation library, string folder)
    {
        string path = Path.Combine(_folder.CreateSubdirectory(folder).FullName, library.AssemblyName + ".dll");
        File.WriteAllBytes(path, BuiltCode.Emit(library));
        return MetadataReference.CreateFromFile(path);
    }
}

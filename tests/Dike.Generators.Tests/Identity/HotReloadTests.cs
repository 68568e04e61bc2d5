using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Identity;

public sealed class HotReloadTests
{
    private const string Library = "public static class Fees { public static int Of() => 10; }";
    private const string App = """
        [Dike.StateMachine]
        public partial class M
        {
            private int _a;
            [Dike.Command] public void Pay() => _a += Fees.Of() + 20;
            [Dike.Query] public int Read() => _a + 30;
        }

        public static class Endpoint { public static int Get() => 40; }
        """;

    [Theory]
    [InlineData("10", true)]
    [InlineData("20", true)]
    [InlineData("30", false)]
    [InlineData("40", false)]
    public void EditOfWhatACommandRuns_ChangesAConstant(string edited, bool restarts) => Assert.Equal(restarts, Guard("99") != Guard(edited));

    private static string Guard(string edited)
    {
        CSharpCompilation empty = Consumer.Compile("").RemoveAllSyntaxTrees();
        CSharpParseOptions editor = CSharpParseOptions.Default.WithPreprocessorSymbols("DIKE_DESIGN_TIME");
        MetadataReference library = empty.WithAssemblyName("Fees").AddSyntaxTrees(Parse(Library)).ToMetadataReference();
        CSharpGeneratorDriver.Create([new IdentityGenerator().AsSourceGenerator()], parseOptions: editor)
            .RunGeneratorsAndUpdateCompilation(empty.AddSyntaxTrees(Parse(App)).AddReferences(library), out Compilation output, out _);
        return (string)output.GetSymbolsWithName("AnEditedMachineNeedsARestart").OfType<IFieldSymbol>().Single().ConstantValue!;

        SyntaxTree Parse(string source) => CSharpSyntaxTree.ParseText(source.Replace(edited, "99", StringComparison.Ordinal), editor);
    }
}

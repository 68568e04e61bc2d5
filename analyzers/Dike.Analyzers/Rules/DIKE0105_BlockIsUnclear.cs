using Dike.Analyzers.Blocks;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>Looks up each compiled await as the engine would, and reports a function for which the answer is not the await's real block.</summary>
internal static class DIKE0105_BlockIsUnclear
{
    public const string Id = "DIKE0105";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Cancel cannot tell compensation from other steps",
        "A cancel cannot tell compensation from other steps in {0}: {1}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A cancel finds a catch or finally by the name of its method and the numbers that the compiler gives to its awaits.",
        helpLinkUri: RuleCategory.HelpLink(Id),
        WellKnownDiagnosticTags.CompilationEnd);

    public static IEnumerable<Diagnostic> Check(Compilation project, CancellationToken cancellation)
    {
        ILookup<string, string> lists = ListsOf(project.Assembly).ToLookup(list => list.Method, list => list.Checked ?? list.Guessed);
        IEnumerable<Diagnostic> libraries = lists.Count > 0 ? CheckLibraries(project) : [];
        return libraries.Concat(CheckFunctions(project, lists, cancellation));
    }

    private static IEnumerable<(string Method, string Guessed, string? Checked)> ListsOf(IAssemblySymbol assembly) =>
        from attribute in assembly.GetAttributes()
        where attribute is { AttributeClass: { } type, ConstructorArguments.Length: 2 } && SymbolNames.Is(type, KnownNames.WorkflowBlocksAttribute)
        select (
            attribute.ConstructorArguments[0].Value as string ?? "",
            attribute.ConstructorArguments[1].Value as string ?? "",
            attribute.NamedArguments.Select(named => named.Value.Value as string).FirstOrDefault());

    /// <summary>A library's hash does not cover its lists, so replicas with and without a recompiled library would differ unnoticed.</summary>
    private static IEnumerable<Diagnostic> CheckLibraries(Compilation project) =>
        from library in project.SourceModule.ReferencedAssemblySymbols
        where library.Modules.Any(module => module.ReferencedAssemblies.Any(used => used.Name == "Dike"))
            && ListsOf(library).Any(list => list.Guessed.Length > 0 && list.Checked is null)
        select Diagnostic.Create(
            Descriptor, Location.None, $"the library {library.Name}", "an earlier Dike has compiled it; build it again with this version");

    private static IEnumerable<Diagnostic> CheckFunctions(Compilation project, ILookup<string, string> lists, CancellationToken cancellation)
    {
        // A function without blocks matters too, if it could get the list of a namesake.
        HashSet<SyntaxNode> functions =
        [
            .. from file in project.SyntaxTrees
               where file.ToString().Contains("async")
               let model = project.GetSemanticModel(file)
               from function in AwaitBlocks.FunctionsIn(file.GetRoot(cancellation))
               where ClausesOf(function).Any() || lists.Contains(AwaitBlocks.NameOf(function))
               where AwaitBlocks.IsOfWorkflow(function, model, cancellation)
               select function,
        ];
        if (functions.Count == 0 || TrialBuild.FindAwaits(project, [.. functions.Select(one => one.SyntaxTree)], cancellation) is not { } awaits)
        {
            return [];
        }

        ILookup<SyntaxNode, CompiledAwait> compiled =
            awaits.ToLookup(one => one.Statement.AncestorsAndSelf().FirstOrDefault(AwaitBlocks.IsFunction) ?? one.Statement);
        return
            from function in functions
            let wrong = compiled[function].FirstOrDefault(one => ListedBlockOf(one, lists) != AwaitBlocks.BlockOf(one.Statement))
            where wrong is not null
            select Describe(function, wrong, lists, functions);
    }

    private static char ListedBlockOf(CompiledAwait compiled, ILookup<string, string> lists) =>
        BlockLists.BlockOf(BlockLists.Narrow(lists[compiled.Method], compiled.MayAwaitInFinally), compiled.Number);

    /// <summary>The function's own <c>catch</c> and <c>finally</c> clauses that await.</summary>
    private static IEnumerable<SyntaxNode> ClausesOf(SyntaxNode function) =>
        OwnNodesOf(function).Where(node => Compensation.IsClause(node) && OwnNodesOf(node).OfType<AwaitExpressionSyntax>().Any());

    private static IEnumerable<SyntaxNode> OwnNodesOf(SyntaxNode root) => root.DescendantNodes(node => node == root || !AwaitBlocks.IsFunction(node));

    private static Diagnostic Describe(SyntaxNode function, CompiledAwait wrong, ILookup<string, string> lists, HashSet<SyntaxNode> functions)
    {
        string name = AwaitBlocks.NameOf(function);
        string own = AwaitBlocks.Of(function);
        string problem;
        if (!lists[wrong.Method].Contains(own))
        {
            problem = "Dike's generator does not find it; make it a method that returns WorkflowTask, in a file that no generator writes";
        }
        else if (BlockLists.BlockOf([own], wrong.Number) != AwaitBlocks.BlockOf(wrong.Statement))
        {
            problem = "the compiler drops an await that a constant or a [Conditional] or partial method rules out; move that await into a helper";
        }
        else if (function is AnonymousFunctionExpressionSyntax)
        {
            problem = "its method has several async lambdas; make this one a method or a local function";
        }
        else
        {
            problem = "give this helper a name that no other has";
        }

        // The mark stands on a clause, also if the function that gets a wrong answer is a namesake without one.
        IEnumerable<SyntaxNode> namesakes = functions.Where(other => AwaitBlocks.NameOf(other) == name).Prepend(function);
        SyntaxNode place = namesakes.SelectMany(ClausesOf).FirstOrDefault() ?? function;
        string member = string.Join("/", name.Split('/').Skip(1).Where(part => part is not ("" or "=>")));
        return Diagnostic.Create(Descriptor, place.GetFirstToken().GetLocation(), $"'{member}'", problem);
    }
}

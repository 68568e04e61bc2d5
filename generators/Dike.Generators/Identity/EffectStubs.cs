using Dike.Generators.Emitting;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Identity;

/// <summary>
/// Declares the methods that start effects and ask, which this generator cannot see. Otherwise their id would have no type, and a command
/// that uses it would count as changed in every build.
/// </summary>
internal static class EffectStubs
{
    public static Compilation AddTo(Compilation compilation, IEnumerable<INamedTypeSymbol> machines)
    {
        string methods = string.Concat(
            from machine in machines
            from method in MachineLevels.MembersOf(machine).OfType<IMethodSymbol>()
            where method.IsStatic && EffectShapes.IsEffect(method)
            select $"internal static global::System.Guid @{method.Name}(this global::Dike.EffectStarter<{TypeNames.ForCodec(machine)}> __dike"
                + $"{string.Concat(new Request(machine, method).Parameters.Select(Declare))}) => default;\n");
        List<string> files = [.. AskMethods.Emit(compilation)];
        if (methods.Length > 0)
        {
            files.Add($"{GeneratedNames.GeneratedCode} static class DikeEffectStubs {{ {methods} }}");
        }

        return files.Count == 0 ? compilation : compilation.AddSyntaxTrees(
            files.ConvertAll(text => CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)compilation.SyntaxTrees.First().Options)));
    }

    private static string Declare(IParameterSymbol one) =>
        $", {(one.IsParams ? "params " : "")}{TypeNames.ForClient(one.Type)} @{one.Name}{(DefaultValues.Has(one) ? " = default" : "")}";
}

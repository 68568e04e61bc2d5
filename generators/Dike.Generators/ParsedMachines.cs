using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Dike.Generators;

/// <summary>
/// The compiler asks for the model of every machine after every keystroke, and binding their signatures is most of what that costs. No model depends on the body of a method, so one is
/// kept while nothing else in the project changes. It lives as long as the syntax of its class, and keeps no compilation alive.
/// </summary>
internal static class ParsedMachines
{
    private static readonly ConditionalWeakTable<Compilation, Project> Projects = new();
    private static readonly ConditionalWeakTable<SyntaxNode, StrongBox<Parsed?>> Machines = new();

    public static MachineModel Get(GeneratorAttributeSyntaxContext match, CancellationToken cancellationToken)
    {
        Compilation compilation = match.SemanticModel.Compilation;
        Project project = Projects.GetValue(compilation, static key => new Project(key));
        StrongBox<Parsed?> last = Machines.GetOrCreateValue(match.TargetNode);
        MachineModel model = last.Value is { } before && project.DeclaresTheSame(before.Project)
            ? before.Model
            : MachineParser.Parse(MachineShape.Of((INamedTypeSymbol)match.TargetSymbol, match.Attributes[0], compilation), compilation, cancellationToken);
        last.Value = new Parsed(project, model);
        return model;
    }

    private sealed record Parsed(Project Project, MachineModel Model);

    private sealed class Project(Compilation compilation)
    {
        private readonly (string? Name, CompilationOptions Options) _settings = (compilation.AssemblyName, compilation.Options);
        private readonly ImmutableArray<SyntaxTree> _trees = [.. compilation.SyntaxTrees];

        // Weak, because one to another project is that project's compilation.
        private readonly ImmutableArray<WeakReference> _references = [.. compilation.References.Select(reference => new WeakReference(reference))];
        private readonly ConditionalWeakTable<Project, StrongBox<bool>> _compared = new();

        public bool DeclaresTheSame(Project other) => _compared.GetValue(other, key => new(Compare(key))).Value;

        private static IEnumerable<string> TextAroundBodies(SyntaxTree tree)
        {
            SourceText text = tree.GetText();
            int start = 0;
            foreach (MethodDeclarationSyntax method in tree.GetRoot().DescendantNodes(HoldsPlainMethods).OfType<MethodDeclarationSyntax>())
            {
                // A directive holds beyond the body that it stands in.
                if (((SyntaxNode?)method.Body ?? method.ExpressionBody) is { ContainsDirectives: false } body)
                {
                    yield return text.ToString(TextSpan.FromBounds(start, body.SpanStart));
                    start = body.Span.End;
                }
            }

            yield return text.ToString(TextSpan.FromBounds(start, text.Length));
        }

        /// <summary>A method that uses a parameter of a primary constructor makes a field of it.</summary>
        private static bool HoldsPlainMethods(SyntaxNode node) => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax { ParameterList: null };

        private bool Compare(Project other) =>
            _settings == other._settings
            && _references.SequenceEqual(other._references, static (now, before) => now.Target == before.Target)
            && _trees.SequenceEqual(other._trees, static (now, before) => now == before || (now.Options == before.Options && TextAroundBodies(now).SequenceEqual(TextAroundBodies(before))));
    }
}

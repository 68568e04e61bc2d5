using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dike.Generators.Edits;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators;

/// <summary>
/// The compiler asks for the model of every machine after every keystroke, and binding their signatures is most of what that costs. So a model is kept while
/// no <see cref="Edit"/> concerns it. It lives as long as the syntax of its class, and keeps no compilation alive.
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
        MachineModel model = last.Value is { } before && project.Since(before.Project)?.Concerns(before.Model, match.TargetNode.SyntaxTree) == false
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
        private readonly ConditionalWeakTable<Project, StrongBox<Edit?>> _edits = new();

        /// <summary>Null if more than files has changed.</summary>
        public Edit? Since(Project other) => _edits.GetValue(other, key => new(HasSettingsOf(key) ? new Edit(key._trees, _trees) : null)).Value;

        private bool HasSettingsOf(Project other) => _settings == other._settings && _references.SequenceEqual(other._references, static (now, before) => now.Target == before.Target);
    }
}

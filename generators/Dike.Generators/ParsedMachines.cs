using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dike.Generators.Arguments;
using Dike.Generators.Edits;
using Dike.Generators.Expansion;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators;

/// <summary>
/// Finds the machines of a project after every keystroke. A model is kept while no <see cref="Edit"/> concerns it; it lives as long as the syntax of its class, and keeps no compilation alive.
/// </summary>
/// <remarks>
/// Not by <c>ForAttributeWithMetadataName</c>: that binds the attribute of every machine after every keystroke before it asks anybody, which alone takes 50 ms for a thousand of them.
/// </remarks>
internal static class ParsedMachines
{
    private const string AttributeName = "StateMachine";

    private static readonly ConditionalWeakTable<SyntaxNode, StrongBox<Parsed?>> Machines = new();

    public static EquatableArray<MachineModel> Of(Compilation compilation, CancellationToken cancellationToken)
    {
        var project = new Project(compilation);
        if (AllKept(project) is { } kept)
        {
            return kept.Models;
        }

        FileOutline[] files = [.. compilation.SyntaxTrees.Select(FileOutline.Of)];

        // Which type an alias stands for only binding can tell.
        HashSet<string> names = [AttributeName, .. files.SelectMany(file => file.Aliases)];
        TypeDeclarationSyntax[] marked = [.. files.SelectMany(file => file.Marked).Where(type => names.Overlaps(type.Attributes)).Select(type => type.Declaration)];
        MachineModel?[] models = [.. marked.Select(declaration => Kept(declaration, project))];

        // Binding signatures is most of what the generator costs, and the compiler waits for it with all its threads idle.
        var options = new ParallelOptions { CancellationToken = cancellationToken, MaxDegreeOfParallelism = compilation.Options.ConcurrentBuild ? -1 : 1 };
        Parallel.ForEach(Enumerable.Range(0, marked.Length).Where(index => models[index] is null).ToArray(), options, index =>
        {
            models[index] = Parse(marked[index], compilation, cancellationToken);
            Machines.GetOrCreateValue(marked[index]).Value =
                models[index] is { AddedSource: null, Deferred.Count: 0 } model ? new Parsed(project, model) : null;
        });
        project.Census = models.All(model => model is { IsValid: true, AddedSource: null, Deferred.Count: 0 })
            ? new Census(models!, marked.Select(declaration => declaration.SyntaxTree), names)
            : null;
        return project.Census?.Models ?? new(models.OfType<MachineModel>());
    }

    /// <summary>
    /// The last models of all machines, if they still hold: most keystrokes concern none, and to ask each of a thousand is most of what those would cost.
    /// The first machine remembers for all.
    /// </summary>
    private static Census? AllKept(Project project)
    {
        TypeDeclarationSyntax? first = project.Trees.SelectMany(tree => FileOutline.Of(tree).Marked).FirstOrDefault(type => type.Attributes.Contains(AttributeName)).Declaration;
        if (first is null || !Machines.TryGetValue(first, out StrongBox<Parsed?>? last) || last.Value is not { Project.Census: { } census } before
            || project.Since(before.Project)?.Concerns(census) != false)
        {
            return null;
        }

        project.Census = census;
        last.Value = before with { Project = project };
        return census;
    }

    /// <summary>The last model of a class, if it still holds.</summary>
    private static MachineModel? Kept(TypeDeclarationSyntax declaration, Project project)
    {
        StrongBox<Parsed?> last = Machines.GetOrCreateValue(declaration);
        if (last.Value is not { } before || project.Since(before.Project)?.Concerns(before.Model, declaration.SyntaxTree) != false)
        {
            return null;
        }

        last.Value = before with { Project = project };
        return before.Model;
    }

    /// <summary>Null if the type is no machine, or another of its parts has the attribute that says so.</summary>
    private static MachineModel? Parse(TypeDeclarationSyntax declaration, Compilation compilation, CancellationToken cancellationToken)
    {
        if (compilation.GetSemanticModel(declaration.SyntaxTree).GetDeclaredSymbol(declaration, cancellationToken) is not { } type
            || SymbolNames.FindAttribute(type, KnownNames.StateMachineAttribute) is not { } attribute
            || attribute.ApplicationSyntaxReference?.GetSyntax(cancellationToken).Parent?.Parent != declaration)
        {
            return null;
        }

        return ExpandedProject.MayExpand(type)
            ? ParseExpanded(declaration, ExpandedProject.Of(compilation), cancellationToken)
            : ModelOf(MachineShape.Of(type, attribute, compilation), compilation, cancellationToken);
    }

    private static MachineModel ModelOf(MachineShape shape, Compilation compilation, CancellationToken cancellationToken)
    {
        MachineModel model = MachineParser.Parse(shape, compilation, cancellationToken);
        return model.IsValid ? model with { WebNotes = new(model.WebNotes.Concat(new CodeNotes(shape, compilation).Find())) } : model;
    }

    private static MachineModel ParseExpanded(TypeDeclarationSyntax declaration, ExpandedProject project, CancellationToken cancellationToken)
    {
        INamedTypeSymbol type = project.Compilation.GetSemanticModel(declaration.SyntaxTree).GetDeclaredSymbol(declaration, cancellationToken)!;
        var shape = MachineShape.Of(type, SymbolNames.FindAttribute(type, KnownNames.StateMachineAttribute)!, project.Compilation);
        MachineModel model = ModelOf(shape, project.Compilation, cancellationToken);
        return model with { AddedSource = project.SourceOf(type, model.Accessibility), Expires = new LifetimeShape(shape).Expires };
    }

    private sealed record Parsed(Project Project, MachineModel Model);

    private sealed class Project(Compilation compilation)
    {
        private readonly (string? Name, CompilationOptions Options) _settings = (compilation.AssemblyName, compilation.Options);

        // Weak, because one to another project is that project's compilation.
        private readonly ImmutableArray<WeakReference> _references = [.. compilation.References.Select(reference => new WeakReference(reference))];
        private readonly ConditionalWeakTable<Project, StrongBox<Edit?>> _edits = new();

        public ImmutableArray<SyntaxTree> Trees { get; } = [.. compilation.SyntaxTrees];

        /// <summary>Null until all its machines are known, and if one is faulty or only looks like a machine: any edit may mend that.</summary>
        public Census? Census { get; set; }

        /// <summary>Null if more than files has changed.</summary>
        public Edit? Since(Project other) => _edits.GetValue(other, key => new(HasSettingsOf(key) ? new Edit(key.Trees, Trees) : null)).Value;

        private bool HasSettingsOf(Project other) => _settings == other._settings && _references.SequenceEqual(other._references, static (now, before) => now.Target == before.Target);
    }
}

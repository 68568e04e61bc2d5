using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// Joins a compilation with the projects that it references. An editor has those as compilations. In a build <c>Dike.targets</c> has each project
/// list its files and what its compiler was told, and gives lists and files to those that may have machines, as additional files: of them the
/// projects are made anew, and a copy of the compilation references those in the place of their assemblies. So a project of helpers pays nothing, and
/// only the bodies that a handler reaches are bound once more; none, if no machine can get to such a project. A project without Dike writes no list,
/// so its debug symbols name its files and settings. A package that carries its <see cref="EmbeddedSources"/> is made anew in the same way, also in
/// an editor.
/// </summary>
internal sealed class ProjectSources
{
    /// <summary>Behind the name of the assembly.</summary>
    public const string ListSuffix = ".DikeSources.txt";

    /// <summary>Of the list of the referenced projects that have no list of their own. A line is <c>assembly|project file</c>.</summary>
    public const string UnlistedSuffix = ".DikeProjects.txt";

    /// <summary>What is said of a body that does not bind for no known reason.</summary>
    public const string Unbound = "its sources do not compile as this build has them; "
        + "if it is deterministic, say so with [assembly: Deterministic(\"T:Namespace.Type\")]";

    /// <summary>The alias of what only another project references: the copy needs its symbols, and must not see its names.</summary>
    private const string Hidden = "DikeHidden";

    /// <summary>In an editor, where the other project shows the error itself.</summary>
    private static readonly Finding Gap = new(Fault.Unknown, Verdict.Info, Facts.Gap, []);

    private readonly Compilation _root;
    private readonly ILookup<string, AdditionalText> _files;
    private readonly ILookup<string, AdditionalText> _lists;
    private readonly ILookup<string, string[]> _unlisted;
    private readonly MetadataImportOptions _imported;
    private readonly Dictionary<string, Given> _given = [];
    private readonly Dictionary<string, Given> _joined = [];
    private readonly Dictionary<string, ProjectCode?> _packages = [];
    private readonly List<(Compilation Project, Finding Gap)> _made = [];
    private readonly HashSet<string> _framework;

    private ProjectSources(Compilation root, ImmutableArray<AdditionalText> files, MetadataImportOptions imported)
    {
        (_root, _files, _imported) = (root, files.ToLookup(file => file.Path), imported);
        _lists = files.Where(IsList).ToLookup(file => Path.GetFileName(file.Path));
        _unlisted = files.Where(NamesUnlisted).SelectMany(file => file.GetText()?.Lines.Select(line => line.ToString().Split('|')) ?? [])
            .Where(paths => paths.Length == 2).ToLookup(paths => Path.GetFileNameWithoutExtension(paths[0]));
        _framework = [.. root.SourceModule.ReferencedAssemblySymbols.Where(Symbols.IsFramework).Select(assembly => assembly.Name)];

        // An editor also has what only another project references.
        for (var open = new Queue<Compilation>([root]); open.Count > 0;)
        {
            Compilation project = open.Dequeue();
            foreach ((IAssemblySymbol assembly, MetadataReference reference) in ReferencesOf(project).Where(one => !_given.ContainsKey(one.Assembly.Name) && (project == root || !Symbols.IsFramework(one.Assembly))))
            {
                _given[assembly.Name] = new(reference, [.. assembly.Modules.SelectMany(module => module.ReferencedAssemblies).Select(used => used.Name)]);
                if (SourceOf(reference) is { } source)
                {
                    open.Enqueue(source);
                }
            }
        }
    }

    /// <param name="root">The compilation that was given the files.</param>
    /// <param name="files">All its additional files.</param>
    /// <param name="isAskedAbout">Whether the code of one of its types is to be followed.</param>
    public static Projects Join(Compilation root, ImmutableArray<AdditionalText> files, Func<INamedTypeSymbol, bool> isAskedAbout)
    {
        if (!files.Any(file => IsList(file) || NamesUnlisted(file))
            && OpenBeside(root).All(project => Shares(root, project)) && root.References.All(reference => CarriedBy(reference, root) is null))
        {
            return WithoutCopy(root);
        }

        var sources = new ProjectSources(root, files, root.Options.MetadataImportOptions);
        if (!sources.Matter(new NamedCode(root, isAskedAbout)))
        {
            return new(root);
        }

        // An assembly that shows its internals to only one of the projects has other symbols there, unless all import them. That takes loading each assembly anew.
        Projects joined = sources.Copy(out bool isWhole);
        return isWhole ? joined : new ProjectSources(root, files, MetadataImportOptions.Internal).Copy(out _);
    }

    /// <summary>The compilation itself, and those projects of an editor that have its symbols.</summary>
    public static Projects WithoutCopy(Compilation root) => new(root, OpenBeside(root).Where(project => Shares(root, project)).Select(project => (project, Gap)));

    private static IEnumerable<Compilation> OpenBeside(Compilation root) => root.References.Select(SourceOf).OfType<Compilation>().Distinct();

    private static bool IsList(AdditionalText file) => file.Path.EndsWith(ListSuffix, StringComparison.Ordinal);

    private static bool NamesUnlisted(AdditionalText file) => file.Path.EndsWith(UnlistedSuffix, StringComparison.Ordinal);

    private static CSharpCompilation? SourceOf(MetadataReference reference) =>
        reference is CompilationReference { Compilation: CSharpCompilation source } && !Symbols.IsFramework(source.Assembly) ? source : null;

    /// <summary>The compiler wraps the symbols of a project that sees other assemblies than the one that references it.</summary>
    private static bool Shares(Compilation whole, Compilation project) => whole.SourceModule.ReferencedAssemblySymbols.Any(project.Assembly.IsSame);

    private static IEnumerable<(IAssemblySymbol Assembly, MetadataReference Reference)> ReferencesOf(Compilation project) =>
        from reference in project.References
        let assembly = project.GetAssemblyOrModuleSymbol(reference) as IAssemblySymbol
        where assembly is not null
        select (assembly, reference);

    private static IEnumerable<(string Name, string[] Aliases)> NamedBy(Compilation project) => ReferencesOf(project).Select(one => (one.Assembly.Name, one.Reference.Properties.Aliases.ToArray()));

    /// <summary>Only of an assembly with facts, which was made for machines. In any other the rules would find errors that its users can do nothing about.</summary>
    private static ProjectCode? CarriedBy(MetadataReference reference, Compilation root) =>
        reference is PortableExecutableReference file && root.GetAssemblyOrModuleSymbol(file) is IAssemblySymbol assembly && !Symbols.IsFramework(assembly) && Facts.AreIn(assembly) ? EmbeddedSources.AllOf(file) : null;

    /// <summary>
    /// Null where the facts of a package say more than its sources: with other references those might bind to other code than its own; what it declares by id would count for the code of its users;
    /// and a call of its interfaces would miss the classes of an assembly that is not read.
    /// </summary>
    private ProjectCode? OfPackage(string name)
    {
        if (_packages.TryGetValue(name, out ProjectCode? known))
        {
            return known;
        }

        // Assemblies can reference each other.
        _packages.Add(name, null);
        return _packages[name] = CarriedBy(_given[name].Reference, _root) is { } code && _root.GetAssemblyOrModuleSymbol(_given[name].Reference) is IAssemblySymbol package
            && package.Modules.SelectMany(module => module.ReferencedAssemblies).All(used => _framework.Contains(used.Name) || _root.ReferencedAssemblyNames.Contains(used))
            && !package.GetAttributes().Any(attribute => Declarations.RowOf(attribute) is { DocumentationId.Length: > 0 })
            && _given.Where(user => user.Value.Uses.Contains(name)).All(user => HasSources(user.Key))
            ? code
            : null;
    }

    private bool IsProject(string name) => _lists.Contains(name + ListSuffix) || _unlisted.Contains(name);

    private ProjectCode? CodeOf(string name) => _lists[name + ListSuffix].FirstOrDefault()?.GetText() is { } list ? ProjectCode.Of(list, _files)
        : _unlisted[name].Select(paths => EmbeddedSources.AllOf(paths[0], paths[1])).FirstOrDefault() ?? OfPackage(name);

    private bool HasSources(string name) => IsProject(name) || SourceOf(_given[name].Reference) is not null || OfPackage(name) is not null;

    /// <summary>All or none: a project that nobody names may still derive from the types of one that is named, or change its statics. And what a project declares of other code counts unnamed.</summary>
    private bool Matter(NamedCode named) => _root.SourceModule.ReferencedAssemblySymbols.Any(assembly =>
        LeadsToSources(assembly.Name, []) && (named.LeadsTo(assembly) || assembly.GetAttributes().Any(attribute => Declarations.RowOf(attribute) is not null)));

    private bool LeadsToSources(string name, HashSet<string> seen) => !_framework.Contains(name) && seen.Add(name) && _given.TryGetValue(name, out Given? given)
        && (HasSources(name) || given.Uses.Any(used => LeadsToSources(used, seen)));

    private Projects Copy(out bool isWhole)
    {
        Compilation whole = WithReferences(_root, NamedBy(_root));
        (Compilation, Finding)[] shared = [.. _made.Where(made => Shares(whole, made.Project))];
        isWhole = shared.Length == _made.Count;
        return _made.Count == 0 ? new(_root) : new(whole, shared, _root);
    }

    /// <summary>Each assembly is there once for all projects, and each project is made before those that reference it.</summary>
    private Given Joined(string name)
    {
        if (!_joined.ContainsKey(name))
        {
            MetadataReference given = (_joined[name] = _given[name]).Reference;
            if ((SourceOf(given) is { } source ? (WithReferences(source, NamedBy(source)), Gap) : Remade(name, given)) is var (project, gap))
            {
                _made.Add((project, gap));
                _joined[name] = new(project.ToMetadataReference(), [.. project.ReferencedAssemblyNames.Select(used => used.Name)]);
            }
        }

        return _joined[name];
    }

    /// <summary>Whatever .NET a project was built for, it runs on this one. And it gets all that its references use in the copy, for its symbols to be the same there.</summary>
    private Compilation WithReferences(Compilation project, IEnumerable<(string Name, string[] Aliases)> wanted)
    {
        var seen = new HashSet<string> { project.AssemblyName! };
        var references = new List<MetadataReference>();
        for (var open = new Queue<(string Name, string[] Aliases)>([.. wanted, .. _framework.Select(name => (name, Array.Empty<string>()))]); open.Count > 0;)
        {
            if (open.Dequeue() is var (name, aliases) && _given.ContainsKey(name) && seen.Add(name))
            {
                references.Add(Joined(name).Reference.WithAliases(aliases));
                Array.ForEach(Joined(name).Uses, used => open.Enqueue((used, [Hidden])));
            }
        }

        return DeterminismEngine.WithoutNulls(project.WithOptions(project.Options.WithMetadataImportOptions(_imported))).WithReferences(references);
    }

    /// <summary>Null without its code; and for one that uses an assembly which this compilation has not got, if its facts know of that.</summary>
    private (Compilation, Finding)? Remade(string name, MetadataReference given)
    {
        if (_framework.Contains(name) || _root.GetAssemblyOrModuleSymbol(given) is not IAssemblySymbol assembly || CodeOf(name) is not { } code)
        {
            return null;
        }

        string[] unseen = [.. _given[name].Uses.Except(code.References.Select(one => one.Name).Where(_given.ContainsKey)).Except(_framework)];
        if (unseen.Length > 0 && code.HasAllFacts)
        {
            return null;
        }

        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary,
            checkOverflow: code.ChecksOverflow,
            allowUnsafe: true,
            cryptoPublicKey: assembly.Identity.PublicKey,
            assemblyIdentityComparer: _root.Options.AssemblyIdentityComparer);
        string advice = unseen.Length > 0
            ? $"it may call {string.Join(" or ", unseen)}, which {name} references and this build does not; reference that in this project too"
            : code.LacksGenerated ? LibraryShelf.LacksSymbols(name)
            : IsProject(name) ? Unbound
            : $"the sources in {name} do not fit the versions that this project has of its references; pack it with those";
        Compilation project = WithReferences(CSharpCompilation.Create(name, code.Files, options: options), code.References);
        return (project, new Finding(Fault.Unknown, Verdict.Error, advice, []));
    }

    /// <param name="Reference">An assembly or a project.</param>
    /// <param name="Uses">The names of those that it references.</param>
    private sealed record Given(MetadataReference Reference, string[] Uses);
}

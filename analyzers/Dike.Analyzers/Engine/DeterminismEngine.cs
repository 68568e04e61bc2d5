using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Engine;

/// <summary>
/// The one engine behind all rules about what handlers do: what is known of one compilation, each thing computed when it is first asked for. Nothing in it depends on who asks
/// or in which order, so threads share it without locks. Analyzers get it from <see cref="SharedEngines"/>, and it dies with the compilation.
/// </summary>
internal sealed class DeterminismEngine
{
    private readonly ConcurrentDictionary<ISymbol, MemberSummary> _summaries;
    private readonly ConcurrentDictionary<Callee, CallNode> _nodes;
    private readonly ConcurrentDictionary<(Callee, int, Type), object> _answers;

    /// <summary>An engine that reads one project alone.</summary>
    public DeterminismEngine(Compilation compilation, KnownTypes types)
        : this(new Projects(compilation), types)
    {
    }

    public DeterminismEngine(Projects projects, KnownTypes? types = null)
    {
        (Projects, Types) = (projects, types ??= KnownTypes.TryCreate(projects.Own)!);
        (_summaries, _nodes, _answers) = (new(SymbolEqualityComparer.Default), new(), new());
        Catalogue = new SymbolCatalogue(projects);
        Bodies = new BodyLocator(projects);
        Implementations = new Implementations(projects);
        States = new StateTypes(projects, types);
        Libraries = new LibraryShelf(projects.Own, types);
    }

    public Projects Projects { get; }

    public Compilation Compilation => Projects.Own;

    public KnownTypes Types { get; }

    public SymbolCatalogue Catalogue { get; }

    public BodyLocator Bodies { get; }

    public Implementations Implementations { get; }

    public StateTypes States { get; }

    public LibraryShelf Libraries { get; }

    /// <summary>Of the action that asks; looked at before each body.</summary>
    public CancellationToken Cancellation { get; private set; }

    /// <summary>An engine for the machines of a compilation that also reads the projects behind it. Its symbols may be others than the compilation's.</summary>
    public static DeterminismEngine Across(Compilation compilation, ImmutableArray<AdditionalText> files) => new(ProjectSources.Join(compilation, files, KnownTypes.TryCreate(compilation)!.IsPartOfMachine));

    /// <summary>A copy for bodies that are bound once more. The analysis of nulls changes no answer, and is half of what that takes.</summary>
    public static Compilation WithoutNulls(Compilation compilation) => compilation.WithOptions(((CSharpCompilationOptions)compilation.Options).WithNullableContextOptions(NullableContextOptions.Disable));

    /// <summary>An engine as the project of a member that is read has it, with the same symbols.</summary>
    public DeterminismEngine AtHomeOf(ISymbol member) => Remember(member.ContainingAssembly, () => new DeterminismEngine(Projects.From(member.ContainingAssembly))).With(Cancellation);

    /// <summary>Whether its code is read, rather than known by what is said of it.</summary>
    public bool Reads(ISymbol symbol) => Projects.Have(symbol);

    /// <summary>The same knowledge for one action: an editor cancels one and goes on with others.</summary>
    public DeterminismEngine With(CancellationToken cancellation)
    {
        var view = (DeterminismEngine)MemberwiseClone();
        view.Cancellation = cancellation;
        return view;
    }

    public CallNode NodeOf(Callee callee)
    {
        Cancellation.ThrowIfCancellationRequested();
        return _nodes.TryGetValue(callee, out CallNode? node) ? node : _nodes.GetOrAdd(callee, new CallNode(this, callee, _summaries.GetOrAdd(callee.Member, Summarize)));
    }

    public ImmutableArray<IOperation> BodyOf(ISymbol member)
    {
        Cancellation.ThrowIfCancellationRequested();
        return Bodies.OperationsOf(member.Definition(), Cancellation);
    }

    /// <summary>Keeps the answer to a question, told from others by its type and by how far an <see cref="Inquiry"/> has followed it.</summary>
    public T Remember<T>(ISymbol subject, Func<T> answer, int depth = 0)
        where T : notnull => (T)_answers.GetOrAdd((Callee.Of(subject), depth, typeof(T)), _ => answer());

    private MemberSummary Summarize(ISymbol member)
    {
        MemberSummary summary = Reads(member) ? new SummaryBuilder(this, member).Build() : Libraries.SummaryOf(member);
        if (summary.IsIncomplete && Projects.GapIn(member, Cancellation) is { } gap)
        {
            summary.Findings.Add(gap);
        }

        return summary;
    }
}

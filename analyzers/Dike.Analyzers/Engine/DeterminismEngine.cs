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
/// or in which order, so threads share it without locks. It lives in the closure of the compilation's start action and dies with it: nothing here is static.
/// </summary>
internal sealed class DeterminismEngine
{
    private readonly ConcurrentDictionary<ISymbol, MemberSummary> _summaries;
    private readonly ConcurrentDictionary<Callee, CallNode> _nodes;
    private readonly ConcurrentDictionary<(Callee, int, Type), object> _answers;

    public DeterminismEngine(Compilation compilation, KnownTypes types, ProjectSources? sources = null)
    {
        (Compilation, Types) = (compilation, types);
        (_summaries, _nodes, _answers) = (new(SymbolEqualityComparer.Default), new(), new());
        Catalogue = new SymbolCatalogue(compilation);
        Bodies = new BodyLocator(compilation);
        Implementations = new Implementations(compilation);
        States = new StateTypes(compilation, types);
        Libraries = new LibraryShelf(compilation, types, sources);
    }

    public Compilation Compilation { get; }

    public KnownTypes Types { get; }

    public SymbolCatalogue Catalogue { get; }

    public BodyLocator Bodies { get; }

    public Implementations Implementations { get; }

    public StateTypes States { get; }

    public LibraryShelf Libraries { get; }

    /// <summary>Of a project that is made anew from its <see cref="ProjectSources"/>: the assemblies that it uses and that the build which asks has not got.</summary>
    public string[] Unreferenced { get; init; } = [];

    /// <summary>Of the action that asks; looked at before each body.</summary>
    public CancellationToken Cancellation { get; private set; }

    /// <summary>An engine on a copy of a compilation that references Dike. The analysis of nulls changes no answer, and is half of what it takes to bind a body.</summary>
    public static DeterminismEngine ForGenerator(Compilation compilation, ImmutableArray<AdditionalText> files, CancellationToken cancellation)
    {
        compilation = compilation.WithOptions(((CSharpCompilationOptions)compilation.Options).WithNullableContextOptions(NullableContextOptions.Disable));
        return new DeterminismEngine(compilation, KnownTypes.TryCreate(compilation)!, new(compilation, files)) { Cancellation = cancellation };
    }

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

    private MemberSummary Summarize(ISymbol member) => member.IsOf(Compilation) ? new SummaryBuilder(this, member).Build() : Libraries.SummaryOf(member, Cancellation);
}

using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dike.Analyzers.Libraries;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Engine;

/// <summary>
/// What all analyzers of one compilation ask, so that each body is summarized and each other project opened once. The compiler gives them nothing in common but the compilation,
/// which is a new one for each run; the table holds an entry only while somebody else holds that.
/// </summary>
internal sealed class SharedEngines
{
    private static readonly ConditionalWeakTable<Compilation, SharedEngines> Known = new();

    private readonly Lazy<DeterminismEngine> _across;

    private SharedEngines(Compilation compilation, KnownTypes types, ImmutableArray<AdditionalText> files)
    {
        Alone = new(compilation, types);
        _across = new(() => ProjectSources.Join(compilation, files, types.IsPartOfMachine) is ({ All.Count: > 1 } or { IsCopy: true }) and var projects ? new(projects) : Alone);
    }

    /// <summary>For proofs, which take other projects by their signatures and must not depend on opening them: if that failed, a mark would count unproven.</summary>
    public DeterminismEngine Alone { get; }

    /// <summary>Also reads the referenced projects, and is <see cref="Alone"/> if there are none to read.</summary>
    public DeterminismEngine Across => _across.Value;

    public static SharedEngines Of(Compilation compilation, AnalyzerOptions options, KnownTypes types) => Known.GetValue(compilation, _ => new(compilation, types, options.AdditionalFiles));
}

using System.Globalization;
using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Identity;

/// <summary>One declaration, as an <see cref="OutlineReader"/> has read it.</summary>
/// <param name="Source">Its hash covers the values of its constants, but not which helpers it calls.</param>
/// <param name="IsNameless">Whether it is a workflow or a helper, and so is known only by the place of its first call.</param>
/// <param name="Helpers">The helpers that it names, in their order.</param>
/// <param name="Marks">Its own text and its constants, each with the words for a refusal.</param>
/// <param name="Defaults">The optional parameters that its calls of steps leave out.</param>
internal sealed record OutlinePiece(
    SourcePiece Source, bool IsNameless, IMethodSymbol[] Helpers, (string Label, string Text)[] Marks, DefaultMark[] Defaults);

/// <summary>Makes the <see cref="WorkflowOutline"/> of each method of a workflow.</summary>
internal sealed class WorkflowOutlines(MachineShape machine, LibraryReach libraries, CancellationToken cancellation)
{
    /// <summary>Each instance stores the marks, which only serve the text of a refusal.</summary>
    private const int MaxMarks = 200;

    private readonly Compilation _compilation = machine.Types.Compilation;
    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];
    private readonly Dictionary<SyntaxNode, OutlinePiece> _withoutPatches = [];

    /// <summary>The text that the machine's class carries.</summary>
    public static string TextOf(MachineShape machine, LibraryFiles files, CancellationToken cancellation)
    {
        using var libraries = new LibraryReach(files);
        var outlines = new WorkflowOutlines(machine, libraries, cancellation);
        return WorkflowOutline.Format(machine.WireName, new WorkflowShape(machine.Type, machine.Types.Compilation).Methods.Select(outlines.Of));
    }

    public static uint ShortHashOf(string text) => (uint)HashOf(text);

    private static ulong HashOf(string text) =>
        ulong.Parse(WireNames.HexHashOf(text).Substring(0, CodePart.HashDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static WorkflowOutline Finish(IMethodSymbol method, string[] patches, Variant[] variants, params OutlineMark[] notes)
    {
        IEnumerable<OutlineMark> marks =
            from piece in variants[0].Pieces.Concat(variants[variants.Length - 1].Pieces)
            from mark in piece.Marks
            select new OutlineMark(mark.Label, ShortHashOf(mark.Text));

        // The choice must not depend on the labels, which differ between builds that share a log.
        uint[] kept = [.. marks.Select(mark => mark.Hash).Distinct().OrderBy(hash => hash).Take(MaxMarks)];
        marks = marks.Where(mark => kept.Contains(mark.Hash)).Distinct()
            .OrderBy(mark => mark.Label, StringComparer.Ordinal).ThenBy(mark => mark.Hash);
        return new(method.Name, patches, [.. variants.Select(variant => variant.Outline)], [.. notes, .. marks]);
    }

    /// <summary>A branch of a patch can hold further patches, so it reads the variants until it finds none.</summary>
    private WorkflowOutline Of(IMethodSymbol method)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        while (found.Count <= WorkflowOutline.MaxPatches)
        {
            string[] patches = [.. found];
            Variant[] variants = [.. Enumerable.Range(0, 1 << patches.Length).Select(bits => Read(method, name => Takes(name, patches, bits)))];
            if (found.Count == patches.Length)
            {
                return Finish(method, patches, variants);
            }
        }

        var note = new OutlineMark($"its patches, because it has more than {WorkflowOutline.MaxPatches}", 0);
        return Finish(method, [], [Read(method, _ => null)], note);

        bool? Takes(string name, string[] patches, int bits)
        {
            found.Add(name);
            return Array.IndexOf(patches, name) is >= 0 and int bit && (bits & (1 << bit)) != 0;
        }
    }

    private Variant Read(IMethodSymbol method, Func<string, bool?> takes)
    {
        Dictionary<SourcePiece, OutlinePiece> read = [];
        var sources = new SourcePieces(_compilation, cancellation)
        {
            Reader = (owner, node) =>
            {
                OutlinePiece piece = Read(owner, node, takes);
                read[piece.Source] = piece;
                return piece.Source;
            },
        };
        var reach = new Reach(machine, sources);
        reach.AddFact(_compilation.Options.CheckOverflow ? "checked" : "unchecked");
        reach.Add(method);
        string facts = reach.ToSourceText();

        // A helper is known by the order in which it is first named, so that its name does not count and a swap of two calls does.
        List<OutlinePiece> ordered =
        [
            .. sources.Of(method).Select(piece => read[piece]),
            .. read.Values.Where(piece => !piece.IsNameless).OrderBy(piece => piece.Source.Hash, StringComparer.Ordinal),
        ];
        var numbers = new Dictionary<IMethodSymbol, int>(SymbolEqualityComparer.Default);
        for (int index = 0; index < ordered.Count; index++)
        {
            foreach (IMethodSymbol helper in ordered[index].Helpers.Where(one => !numbers.ContainsKey(one)))
            {
                numbers.Add(helper, ordered.Count);
                ordered.AddRange(sources.Of(helper).Select(piece => read[piece]));
            }
        }

        IEnumerable<string> calls = ordered.Select(piece => $"{piece.Source.Hash} {string.Join(" ", piece.Helpers.Select(one => numbers[one]))}");
        IEnumerable<ISymbol> foreign = read.Keys.SelectMany(piece => piece.Symbols)
            .Where(one => !SourcePieces.IsPlatform(one) && !sources.Declares(one));
        List<DefaultMark> defaults = [.. read.Values.SelectMany(piece => piece.Defaults).Distinct().OrderBy(mark => mark.Value)];
        return new(new(HashOf(string.Join("\n", calls.Append(facts))), libraries.MarksOf(foreign), defaults), [.. read.Values]);
    }

    private OutlinePiece Read(ISymbol owner, SyntaxNode node, Func<string, bool?> takes)
    {
        if (_withoutPatches.TryGetValue(node, out OutlinePiece? piece))
        {
            return piece;
        }

        if (!_models.TryGetValue(node.SyntaxTree, out SemanticModel? model))
        {
            model = _compilation.GetSemanticModel(node.SyntaxTree);
            _models.Add(node.SyntaxTree, model);
        }

        bool hasPatch = false;
        piece = new OutlineReader(model, machine.Type, Takes, cancellation).Read(owner, node);
        if (!hasPatch)
        {
            _withoutPatches.Add(node, piece);
        }

        return piece;

        bool? Takes(string name)
        {
            hasPatch = true;
            return takes(name);
        }
    }

    private sealed record Variant(OutlineVariant Outline, OutlinePiece[] Pieces);
}

using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Catalogue;

/// <summary>The embedded <c>symbols.tsv</c>. The rows are text only and read once per process; symbols live in <see cref="SymbolCatalogue"/>.</summary>
internal static class CatalogueText
{
    public static readonly IReadOnlyDictionary<string, CatalogueRow> Rows = Read().ToDictionary(row => row.DocumentationId);

    private static readonly HashSet<string> TypeNames = [.. Rows.Values.Select(row => row.TypeName).Select(name => name.Substring(name.LastIndexOf('.') + 1))];

    /// <summary>The row of this very type or member. Its id is only written out if the bare name of its type occurs at all.</summary>
    public static CatalogueRow? RowOf(ISymbol symbol) => TypeNames.Contains((symbol as ITypeSymbol ?? symbol.ContainingType).MetadataName)
        ? DocumentationIds.Of(symbol).Where(Rows.ContainsKey).Select(id => Rows[id]).FirstOrDefault()
        : null;

    private static IEnumerable<CatalogueRow> Read()
    {
        using Stream stream = typeof(CatalogueText).Assembly.GetManifestResourceStream("symbols.tsv")
            ?? throw new InvalidOperationException("The analyzer assembly lacks its catalogue symbols.tsv; it was not built from its project.");
        using var reader = new StreamReader(stream);
        while (reader.ReadLine() is { } line)
        {
            if (line.Length > 0 && line[0] != '#')
            {
                yield return Parse(line);
            }
        }
    }

    private static CatalogueRow Parse(string line) =>
        line.Split('\t') is { Length: 5 } cells
        && Enum.TryParse(cells[0], ignoreCase: true, out Fault fault)
        && Enum.TryParse(cells[1], ignoreCase: true, out Verdict verdict)
        && Enum.TryParse(cells[3], ignoreCase: true, out Condition condition)
            ? new CatalogueRow(fault, verdict, cells[2], condition, cells[4])
            : throw new InvalidOperationException($"symbols.tsv: expected group, verdict, documentation id, condition and advice, found '{line}'.");
}

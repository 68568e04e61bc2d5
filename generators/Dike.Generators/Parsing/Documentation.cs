using System.Xml;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>Carries the XML documentation of a machine and its handlers over to the client, where the context does not exist and a cancellation token does.</summary>
internal static class Documentation
{
    private const string Inherited = "inheritdoc";

    /// <summary>The lines of the documentation without slashes; never empty.</summary>
    /// <param name="method">The handler.</param>
    /// <param name="fallback">The summary of an undocumented handler.</param>
    /// <param name="omitted">The parameters that the client's method does not have.</param>
    public static IEnumerable<string> Of(IMethodSymbol method, string fallback, IReadOnlyCollection<string> omitted)
    {
        List<string> lines = Read(method) is { } root
            ? [.. root.Elements().Where(element => element.Name != "include" && !(element.Name == "param" && omitted.Contains((string?)element.Attribute("name") ?? ""))).SelectMany(LinesOf)]
            : [];
        return lines.Count == 0 ? [$"<summary>{fallback}</summary>"] : lines;
    }

    /// <summary>The lines of what stands inside the summary of a class; none if it has none.</summary>
    public static IEnumerable<string> SummaryOf(INamedTypeSymbol machine) =>
        Read(machine) is { } root ? LinesOf(root.Element("summary")?.Nodes() ?? root.Elements(Inherited)) : [];

    private static XElement? Read(ISymbol symbol)
    {
        string? xml = symbol.GetDocumentationCommentXml();
        if (string.IsNullOrWhiteSpace(xml))
        {
            return null;
        }

        XElement root;
        try
        {
            root = XElement.Parse(xml, LoadOptions.PreserveWhitespace);
        }
        catch (XmlException)
        {
            // The compiler has already warned about documentation that is not XML; the client gets the fallback.
            return null;
        }

        // The client inherits from nothing, so it has to name what the user's member inherits from.
        foreach (XElement inherited in root.Descendants(Inherited).Where(element => element.Attribute("cref") is null).ToList())
        {
            if (SourceOf(symbol)?.OriginalDefinition.GetDocumentationCommentId() is { } source)
            {
                inherited.SetAttributeValue("cref", source);
            }
            else
            {
                inherited.Remove();
            }
        }

        return root;
    }

    private static ISymbol? SourceOf(ISymbol symbol) => symbol switch
    {
        IMethodSymbol method => method.OverriddenMethod ?? method.ContainingType.AllInterfaces.SelectMany(implemented => implemented.GetMembers(method.Name))
            .FirstOrDefault(member => SymbolEqualityComparer.Default.Equals(method.ContainingType.FindImplementationForInterfaceMember(member), method)),
        INamedTypeSymbol { BaseType.SpecialType: SpecialType.None } type => type.BaseType,
        _ => (symbol as INamedTypeSymbol)?.Interfaces.FirstOrDefault(),
    };

    private static IEnumerable<string> LinesOf(XElement element) => LinesOf([element]);

    private static IEnumerable<string> LinesOf(IEnumerable<XNode> nodes) => string.Concat(nodes.Select(node => node.ToString(SaveOptions.DisableFormatting)))
        .Split('\r', '\n', '\u0085', '\u2028', '\u2029').Select(line => line.Trim()).Where(line => line.Length > 0);
}

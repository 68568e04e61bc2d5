using System.Text;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers;

/// <summary>
/// A hash of what a handler says: its tokens, those of the constructors, which make what it starts from, and those of the machine's own members that these name, and so on.
/// By names alone, so a local that is called like a member brings that member in; that costs a hint too many at worst.
/// </summary>
internal sealed class BodyHashes(INamedTypeSymbol machine)
{
    private const int Digits = 8;

    private readonly ILookup<string, ISymbol> _members = MachineLevels.Of(machine).SelectMany(level => level.GetMembers()).ToLookup(member => member.Name, StringComparer.Ordinal);

    public string Of(IMethodSymbol handler, CancellationToken cancellationToken)
    {
        var bodies = new List<string>();
        var seen = new HashSet<string>(StringComparer.Ordinal) { handler.Name, WellKnownMemberNames.InstanceConstructorName, WellKnownMemberNames.StaticConstructorName };
        for (var open = new Stack<string>(seen); open.Count > 0;)
        {
            string name = open.Pop();
            IEnumerable<SyntaxReference> declarations = _members[name].SelectMany(member => ((member as IMethodSymbol)?.PartialImplementationPart ?? member).DeclaringSyntaxReferences);
            foreach (SyntaxNode body in declarations.SelectMany(reference => reference.GetSyntax(cancellationToken).ChildNodes()).Where(part => IsBody(part, name)))
            {
                var text = new StringBuilder(name == handler.Name ? "" : name);
                foreach (SyntaxToken token in body.DescendantTokens())
                {
                    text.Append(token.Text).Append(' ');
                    if (token.IsKind(SyntaxKind.IdentifierToken) && seen.Add(token.ValueText))
                    {
                        open.Push(token.ValueText);
                    }
                }

                bodies.Add(text.ToString());
            }
        }

        return HashOf(bodies.Select(WithoutReturns).OrderBy(body => body, StringComparer.Ordinal));
    }

    public static string HashOf(IEnumerable<string> texts) => WireNames.HexHashOf(string.Join("\n", texts.Select(WithoutReturns))).Substring(0, Digits);

    public static bool IsBody(SyntaxNode part, string member) => part is BlockSyntax or ArrowExpressionClauseSyntax or AccessorListSyntax or EqualsValueClauseSyntax
        || (member == WellKnownMemberNames.InstanceConstructorName && part is ConstructorInitializerSyntax or ParameterListSyntax or BaseListSyntax);

    /// <summary>A checkout with other line ends is the same source.</summary>
    private static string WithoutReturns(string text) => text.Replace("\r", "");
}

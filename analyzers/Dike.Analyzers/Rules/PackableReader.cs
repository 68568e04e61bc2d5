using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>What MemoryPack's reader does to the members of one type: it calls one constructor, the setters of what is written, and the callbacks. Judged by names, for no body is bound.</summary>
internal sealed class PackableReader
{
    private readonly IMethodSymbol? _constructor;
    private readonly PackableRun _reading;
    private readonly PackableRun[] _others;
    private readonly List<SyntaxNode> _callbacks;

    /// <summary>The objects and collections that are set behind the constructor: a view that it has made of one shows the old one.</summary>
    private readonly string[] _replaced;

    public PackableReader(INamedTypeSymbol type)
    {
        ISymbol[] members = [.. PackableParts.MembersOf(type)];
        IMethodSymbol[] declared = [.. type.InstanceConstructors.Where(constructor => !constructor.IsImplicitlyDeclared)];
        _constructor = Array.Find(declared, constructor => SymbolNames.HasAttribute(constructor, "MemoryPack.MemoryPackConstructorAttribute")) ?? declared.FirstOrDefault()
            ?? type.InstanceConstructors.FirstOrDefault(constructor => constructor.Parameters.IsEmpty);
        _others = [.. declared.Where(other => !other.IsSame(_constructor)).Select(other => new PackableRun(type).Of(other))];
        _reading = _constructor is null ? new(type) : new PackableRun(type).Of(_constructor);

        // The setters see what the constructor has not.
        _replaced = [.. members.Where(member => Assigns(member) && Mutability.CanChange(PackableParts.TypeOf(member))).Select(member => member.Name)];
        _reading.Fed.UnionWith(members.Where(Assigns).Select(member => member.Name));
        foreach (IMethodSymbol setter in members.Where(PackableParts.IsWritten).Select(member => (member as IPropertySymbol)?.SetMethod).OfType<IMethodSymbol>())
        {
            _reading.Of(setter);
        }

        _callbacks = WithHelpers(members.Where(member => SymbolNames.HasAttribute(member, PackableParts.OnDeserialized)), members);
    }

    public static bool IsComparer(ITypeSymbol type) => type.AllInterfaces.Prepend(type).Any(role => role.Name is "IComparer" or "IEqualityComparer");

    /// <summary>Whether the member is written and read back.</summary>
    public bool Assigns(ISymbol member) => PackableParts.IsWritten(member) && (member is IFieldSymbol { IsReadOnly: false } or IPropertySymbol { SetMethod: not null }
        || _constructor?.Parameters.Any(parameter => string.Equals(parameter.Name, member.Name.TrimStart('_'), StringComparison.OrdinalIgnoreCase)) == true);

    /// <summary>Whether it gets something that depends on what was read.</summary>
    public bool Rebuilds(ISymbol member) => _reading.Fed.Contains(member.Name) || _callbacks.Exists(code => MemberComparers.Mentions(code, member.Name));

    /// <summary>Whether every object has the same there, and so has a new one.</summary>
    public bool IsConstant(ISymbol member) =>
        member is IFieldSymbol { IsReadOnly: true } or IPropertySymbol { SetMethod: null }
        && (!Mutability.CanChange(PackableParts.TypeOf(member)) || IsComparer(PackableParts.TypeOf(member)))
        && (Mutability.IsPlain(PackableParts.TypeOf(member)) || !_reading.Changes.Any(change => change.Member == member.Name && ShowsWhatIsReplaced(change.Change)))
        && _others.All(other => !other.Fed.Contains(member.Name) && other.Changes.Except(_reading.Changes).All(change => change.Member != member.Name));

    /// <summary>A lambda looks at a member when it is called.</summary>
    private bool ShowsWhatIsReplaced(SyntaxNode change) => change is AssignmentExpressionSyntax assignment
        && assignment.Right.DescendantNodesAndSelf(node => node is not LambdaExpressionSyntax).Any(node => node is IdentifierNameSyntax name && _replaced.Contains(name.Identifier.ValueText));

    private static IEnumerable<SyntaxNode> CodeOf(IEnumerable<ISymbol> methods) => methods.SelectMany(method => method.DeclaringSyntaxReferences).Select(reference => reference.GetSyntax())
        .Where(code => code is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax);

    /// <summary>With the methods and setters of the type that they name, and so on.</summary>
    private static List<SyntaxNode> WithHelpers(IEnumerable<ISymbol> methods, ISymbol[] members)
    {
        List<SyntaxNode> found = [.. CodeOf(methods)];
        for (int next = 0; next < found.Count; next++)
        {
            SyntaxNode code = found[next];
            found.AddRange([.. CodeOf(members.OfType<IMethodSymbol>().Where(method => method is { IsStatic: false, MethodKind: MethodKind.Ordinary or MethodKind.PropertySet }
                && MemberComparers.Mentions(code, (method.AssociatedSymbol ?? method).Name))).Except(found)]);
        }

        return found;
    }
}

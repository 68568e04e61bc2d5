using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>What MemoryPack's reader does to the members of one type: it calls one constructor, the setters of what is written, and the callbacks. Judged by names, for no body is bound.</summary>
internal sealed class PackableReader
{
    private readonly ISymbol[] _members;
    private readonly IMethodSymbol? _constructor;
    private readonly List<SyntaxNode> _making;
    private readonly List<SyntaxNode> _callbacks;

    public PackableReader(INamedTypeSymbol type)
    {
        _members = [.. PackableParts.MembersOf(type).Where(member => !member.IsStatic)];
        IMethodSymbol[] declared = [.. type.InstanceConstructors.Where(constructor => !constructor.IsImplicitlyDeclared)];
        _constructor = Array.Find(declared, constructor => SymbolNames.HasAttribute(constructor, "MemoryPack.MemoryPackConstructorAttribute")) ?? declared.FirstOrDefault();

        // Which constructor of a base class runs is not known, so all count.
        _making = WithHelpers(_members.Where(member => member is IMethodSymbol { MethodKind: MethodKind.Constructor }
            ? member.IsSame(_constructor) || !member.ContainingType.IsSame(type) || IsChained()
            : member is IMethodSymbol { MethodKind: MethodKind.PropertySet, AssociatedSymbol: { } property } && PackableParts.IsWritten(property)));
        _callbacks = WithHelpers(PackableParts.MembersOf(type).Where(member => SymbolNames.HasAttribute(member, "MemoryPack.MemoryPackOnDeserializedAttribute")));
    }

    public static bool IsComparer(ITypeSymbol type) => type.AllInterfaces.Prepend(type).Any(role => role.Name is "IComparer" or "IEqualityComparer");

    /// <summary>Whether the member is written and read back.</summary>
    public bool Assigns(ISymbol member) => PackableParts.IsWritten(member) && (member is IFieldSymbol { IsReadOnly: false } or IPropertySymbol { SetMethod: not null }
        || _constructor?.Parameters.Any(parameter => string.Equals(parameter.Name, member.Name.TrimStart('_'), StringComparison.OrdinalIgnoreCase)) == true);

    /// <summary>Whether it gets something that depends on what was read. To start a balance at zero is not to restore it.</summary>
    public bool Rebuilds(ISymbol member) =>
        _callbacks.Exists(code => MemberComparers.Mentions(code, member.Name))
        || _making.Exists(code => ChangesOf(member, code).Any(change => NamesInput(change, member, code)))
        || (ObjectMember.InitializerOf(member) is { } initializer && member.ContainingType.InstanceConstructors.Where(ObjectShapes.IsPrimary)
            .SelectMany(constructor => constructor.Parameters).Any(parameter => MemberComparers.Mentions(initializer, parameter.Name)));

    /// <summary>Whether every object has the same there, and so has a new one.</summary>
    public bool IsConstant(ISymbol member) =>
        member is IFieldSymbol { IsReadOnly: true } or IPropertySymbol { SetMethod: null }
        && (!Mutability.CanChange(PackableParts.TypeOf(member)) || IsComparer(PackableParts.TypeOf(member)))
        && CodeOf(member.ContainingType.InstanceConstructors).Except(_making).All(other => !ChangesOf(member, other).Any());

    /// <summary>A primary constructor has no code of its own but the initializers.</summary>
    private static IEnumerable<SyntaxNode> CodeOf(IEnumerable<ISymbol> methods) => methods.SelectMany(method => method.DeclaringSyntaxReferences).Select(reference => reference.GetSyntax())
        .Where(code => code is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax);

    /// <summary>The assignments to the member or into it, the calls that get it by reference, and those whose value is dropped that are made on it or given it.</summary>
    private static IEnumerable<SyntaxNode> ChangesOf(ISymbol member, SyntaxNode code) => code.DescendantNodes().Where(node => node switch
    {
        AssignmentExpressionSyntax assignment => assignment.Left.DescendantNodesAndSelf().Any(part => (part as IdentifierNameSyntax)?.Identifier.ValueText == member.Name),
        InvocationExpressionSyntax call when call.ArgumentList.Arguments.Any(argument => argument.RefKindKeyword.ValueText is "ref" or "out" && MemberComparers.Mentions(argument, member.Name)) => true,
        PrefixUnaryExpressionSyntax or PostfixUnaryExpressionSyntax => Places.MayBeChanged(node.ChildNodes().First()) && MemberComparers.Mentions(node, member.Name),
        InvocationExpressionSyntax { Parent: ExpressionStatementSyntax or ArrowExpressionClauseSyntax } => !Mutability.IsPlain(PackableParts.TypeOf(member)) && MemberComparers.Mentions(node, member.Name),
        _ => false,
    });

    private static bool Declares(SyntaxNode code, string name) => (code is AccessorDeclarationSyntax && name == "value") || code.DescendantNodes().Any(node => name == node switch
    {
        ParameterSyntax parameter => parameter.Identifier.ValueText,
        VariableDeclaratorSyntax variable => variable.Identifier.ValueText,
        SingleVariableDesignationSyntax variable => variable.Identifier.ValueText,
        ForEachStatementSyntax loop => loop.Identifier.ValueText,
        _ => null,
    });

    /// <summary>In what it gives, or in the head of a branch or loop around it. A parameter may be named like the member, which then stands behind <c>this</c>.</summary>
    private bool NamesInput(SyntaxNode change, ISymbol member, SyntaxNode code) => change.Ancestors().OfType<StatementSyntax>().Where(outer => outer is not ExpressionStatementSyntax)
        .SelectMany(outer => outer.ChildNodes().OfType<ExpressionSyntax>()).Append((change as AssignmentExpressionSyntax)?.Right ?? change)
        .SelectMany(value => value.DescendantNodesAndSelf()).OfType<IdentifierNameSyntax>()
        .Select(name => name.Identifier.ValueText).Any(name => Declares(code, name) || (name != member.Name && _members.Any(other => other.Name == name)));

    private bool IsChained() => _constructor is not null && CodeOf([_constructor]).Any(code => code is ConstructorDeclarationSyntax { Initializer.ThisOrBaseKeyword.ValueText: "this" });

    /// <summary>With the methods and setters of the type that they name, and so on.</summary>
    private List<SyntaxNode> WithHelpers(IEnumerable<ISymbol> methods)
    {
        List<SyntaxNode> found = [.. CodeOf(methods)];
        for (int next = 0; next < found.Count; next++)
        {
            SyntaxNode code = found[next];
            found.AddRange([.. CodeOf(_members.OfType<IMethodSymbol>().Where(method => method.MethodKind is MethodKind.Ordinary or MethodKind.PropertySet
                && MemberComparers.Mentions(code, (method.AssociatedSymbol ?? method).Name))).Except(found)]);
        }

        return found;
    }
}

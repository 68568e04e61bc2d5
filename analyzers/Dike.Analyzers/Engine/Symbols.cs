using System.Collections.Immutable;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Engine;

/// <summary>Questions about symbols that all parts of the engine ask.</summary>
internal static class Symbols
{
    public static bool IsSame(this ISymbol? one, ISymbol? other) => SymbolEqualityComparer.Default.Equals(one, other);

    public static bool Is(this ITypeSymbol? type, string metadataName) => type is INamedTypeSymbol && SymbolNames.Is(type, metadataName);

    public static bool IsOf(this ISymbol symbol, Compilation compilation) => symbol.ContainingAssembly.IsSame(compilation.Assembly);

    public static bool Defines(this Compilation compilation, string symbol) => compilation.DefinedSymbols().Contains(symbol);

    /// <summary>Whether the catalogue speaks for it: what it does not name there is deterministic.</summary>
    public static bool IsOfFramework(this ISymbol symbol) => symbol.ContainingAssembly is not { } assembly || IsFramework(assembly);

    /// <summary>Anybody can name a package <c>System.Something</c>, so the key counts as well.</summary>
    public static bool IsFramework(IAssemblySymbol assembly) => assembly.Identity is var identity && identity.Name switch
    {
        "Dike" or "MemoryPack.Core" => true,
        var name => HasKeyOfFramework(identity) && (name.StartsWith("System.", StringComparison.Ordinal)
            || name is "System" or "mscorlib" or "netstandard" or "Microsoft.CSharp" || name.StartsWith("Microsoft.Win32.", StringComparison.Ordinal)),
    };

    /// <summary>The symbol under which the body of a member is known.</summary>
    public static ISymbol Definition(this ISymbol member) =>
        member is IMethodSymbol method && (method.ReducedFrom ?? method).OriginalDefinition is var definition ? definition.PartialImplementationPart ?? definition : member.OriginalDefinition;

    /// <summary>The type of what a field or property holds, or a method returns; null for anything else.</summary>
    public static ITypeSymbol? TypeOfValue(this ISymbol? member) => (member as IFieldSymbol)?.Type ?? (member as IPropertySymbol)?.Type ?? (member as IMethodSymbol)?.ReturnType;

    public static bool CanBeOverridden(this ISymbol member) => member.IsVirtual || member.IsAbstract || (member.IsOverride && !member.IsSealed);

    public static bool IsNestedFunction(this ISymbol member) => member is IMethodSymbol { MethodKind: MethodKind.LocalFunction or MethodKind.AnonymousFunction };

    /// <summary>Whether the member is a place that holds a value, rather than code: a field, an event without accessors, or a property whose getter the compiler writes.</summary>
    public static bool IsStored(this ISymbol member) => member switch
    {
        IPropertySymbol { ContainingType.IsAnonymousType: true } => true,
        IPropertySymbol { IsIndexer: true } => false,
        IPropertySymbol { DeclaringSyntaxReferences.IsEmpty: true, GetMethod: { } getter } => SymbolNames.HasAttribute(getter, "System.Runtime.CompilerServices.CompilerGeneratedAttribute"),
        IPropertySymbol { IsAbstract: false, GetMethod: { } getter } =>
            getter.Definition().DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is null or ParameterSyntax or AccessorDeclarationSyntax { Body: null, ExpressionBody: null },
        _ => member is IFieldSymbol or IEventSymbol { AddMethod.IsImplicitlyDeclared: true },
    };

    /// <summary>Whether a stored member keeps the value with which it was made.</summary>
    public static bool IsFixed(this ISymbol member) => member is IFieldSymbol { IsReadOnly: true } or IFieldSymbol { IsConst: true } or IPropertySymbol { SetMethod: null or { IsInitOnly: true } }
        || (member is IFieldSymbol { AssociatedSymbol: IPropertySymbol { GetMethod: { } getter } property } && property.IsFixed() && !ChangesItsField(getter));

    /// <summary>Whether it stands in a block <c>extension(T receiver)</c>, and so gets its receiver as an argument.</summary>
    public static bool IsOfExtensionBlock(this ISymbol? member) => member?.ContainingSymbol is INamedTypeSymbol { IsExtension: true };

    /// <summary>The member of an extension block for which the compiler has made this static method; any other method as it is.</summary>
    public static IMethodSymbol AsDeclared(this IMethodSymbol method) => method is not { IsStatic: true, IsImplicitlyDeclared: true, IsGenericMethod: false, ContainingType.IsStatic: true } ? method
        : method.ContainingType.GetTypeMembers().Where(block => block.IsExtension).SelectMany(block => block.GetMembers()).OfType<IMethodSymbol>()
            .FirstOrDefault(member => method.IsSame(member.AssociatedExtensionImplementation)) ?? method;

    /// <summary>The attribute may stand on a property or on the field behind it, and counts for both.</summary>
    public static bool IsTransient(this ISymbol member) => !member.IsOfFramework() && DeclaredAttributes.IsTransient(member);

    /// <summary>The type and the classes that it derives from.</summary>
    public static IEnumerable<ITypeSymbol> Levels(this ITypeSymbol? type)
    {
        for (ITypeSymbol? level = type; level is not null; level = level.BaseType)
        {
            yield return level;
        }
    }

    /// <summary>The methods of that name that a value of the type has, the most derived first.</summary>
    public static IEnumerable<IMethodSymbol> Methods(this ITypeSymbol type, string name) =>
        type.Levels().Concat(type.AllInterfaces).SelectMany(level => level.GetMembers(name)).OfType<IMethodSymbol>().Where(method => !method.IsStatic);

    public static IMethodSymbol? Parameterless(this ITypeSymbol type, string name) => type.Methods(name).FirstOrDefault(method => method.Parameters.IsEmpty);

    /// <summary>The element type, or the type arguments with those of the types around it.</summary>
    public static ImmutableArray<ITypeSymbol> Parts(this ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol { IsAnonymousType: true } => [.. type.GetMembers().OfType<IPropertySymbol>().Select(property => property.Type)],
        INamedTypeSymbol named => named.ContainingType.Parts().AddRange(named.TypeArguments),
        _ => [],
    };

    public static bool Mentions(this ITypeSymbol? type, ITypeSymbol? part) => type.IsSame(part) || type.Parts().Any(inner => inner.Mentions(part));

    /// <summary>Each type parameter that the member can name, with what stands for it.</summary>
    public static IEnumerable<(ITypeParameterSymbol Parameter, ITypeSymbol Argument)> TypeArguments(this ISymbol member)
    {
        if (member is IMethodSymbol { Arity: > 0 } method)
        {
            for (int index = 0; index < method.Arity; index++)
            {
                yield return (((IMethodSymbol)method.Definition()).TypeParameters[index], method.TypeArguments[index]);
            }
        }

        for (INamedTypeSymbol? type = member.ContainingType; type is not null; type = type.ContainingType)
        {
            for (int index = 0; index < type.TypeArguments.Length; index++)
            {
                yield return (type.OriginalDefinition.TypeParameters[index], type.TypeArguments[index]);
            }
        }
    }

    /// <summary>Each type under all files that have a part of it.</summary>
    public static ILookup<SyntaxTree, INamedTypeSymbol> ByFile(this IEnumerable<INamedTypeSymbol> types) =>
        types.SelectMany(type => type.DeclaringSyntaxReferences.Select(part => part.SyntaxTree).Distinct(), (type, file) => (type, file)).ToLookup(pair => pair.file, pair => pair.type);

    /// <summary>All types below a namespace or type, however deep.</summary>
    public static IEnumerable<INamedTypeSymbol> AllTypes(this INamespaceOrTypeSymbol container) =>
        container.GetTypeMembers().SelectMany(type => type.AllTypes().Prepend(type)).Concat((container as INamespaceSymbol)?.GetNamespaceMembers().SelectMany(AllTypes) ?? []);

    /// <summary>The field behind a getter with a body is never <c>readonly</c> to the compiler.</summary>
    private static bool ChangesItsField(IMethodSymbol getter) =>
        getter.Definition().DeclaringSyntaxReferences.SelectMany(part => part.GetSyntax().DescendantNodes()).OfType<FieldExpressionSyntax>().Any(field => Places.MayBeChanged(field)
            || (getter.ReturnType.IsValueType && !getter.ReturnType.IsReadOnly && getter.ReturnType.SpecialType == SpecialType.None && field.Parent is MemberAccessExpressionSyntax));

    private static bool HasKeyOfFramework(AssemblyIdentity assembly)
    {
        ulong token = 0;
        foreach (byte part in assembly.PublicKeyToken)
        {
            token = (token << 8) | part;
        }

        return token is 0xb03f5f7f11d50a3a or 0xcc7b13ffcd2ddd51 or 0xb77a5c561934e089 or 0x7cec85d7bea7798e or 0x31bf3856ad364e35;
    }
}

using System.Text;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>Hashes one declaration: its tokens, and what its names bind to, because an edit elsewhere can rebind them.</summary>
/// <remarks>Logs store these hashes. A change to what is hashed makes every user's code look edited after an upgrade of Dike.</remarks>
internal sealed class PieceReader(SemanticModel model, SyntaxNode declaration, CancellationToken cancellation, INamedTypeSymbol? pinned = null)
{
    public static readonly SymbolDisplayFormat FullName = new(
        typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces,
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        memberOptions: SymbolDisplayMemberOptions.IncludeContainingType | SymbolDisplayMemberOptions.IncludeParameters,
        extensionMethodStyle: SymbolDisplayExtensionMethodStyle.StaticMethod,
        parameterOptions: SymbolDisplayParameterOptions.IncludeType | SymbolDisplayParameterOptions.IncludeModifiers);

    private readonly SyntaxNode _root = declaration is VariableDeclaratorSyntax ? declaration.Parent!.Parent! : declaration;
    private readonly StringBuilder _text = new();
    private readonly SortedSet<string> _implicit = new(StringComparer.Ordinal);
    private readonly HashSet<ISymbol?> _symbols = new(SymbolEqualityComparer.Default);
    private readonly HashSet<IOperation> _operations = [];
    private readonly List<Request> _requests = [];
    private bool _hasUnboundNames;
    private bool _isWorkflow;
    private SyntaxNode[] _delegates = [];

    public SourcePiece Read(ISymbol owner)
    {
        _isWorkflow = pinned is not null && WorkflowShape.IsWorkflow(owner);
        Write(_isWorkflow ? "" : NameOf(owner));
        _delegates = [.. _root.DescendantNodes(IsIncluded).Where(IsReplyDelegate)];
        foreach (SyntaxNodeOrToken item in _root.DescendantNodesAndTokensAndSelf(IsIncluded))
        {
            if (item.AsNode() is { } node)
            {
                ReadNode(node);
            }
            else if (!IsSeparator(item.AsToken()) && !IsLeftOutOfPin(item.AsToken()))
            {
                Write(item.AsToken().Text);
            }
        }

        string hash = WireNames.HexHashOf(_text + string.Join("\n", _implicit));
        IOperation[] reads = [.. _operations.Where(one => VersionReads.Is(one) && IsReplayed(one.Syntax)).OrderBy(one => one.Syntax.SpanStart)];
        return new(hash, [.. _symbols.OfType<ISymbol>()], [.. _requests], _hasUnboundNames, reads);
    }

    private bool IsIncluded(SyntaxNode node) => node == declaration || node switch
    {
        BaseTypeDeclarationSyntax or DelegateDeclarationSyntax => false,
        AttributeListSyntax when _isWorkflow => false,
        MethodDeclarationSyntax { AttributeLists.Count: > 0 } method =>
            model.GetDeclaredSymbol(method, cancellation) is not { } declared || !EffectShapes.IsEffect(declared),
        AttributeListSyntax or AttributeSyntax => !IndexSyntax.Is(node, model.Compilation),
        VariableDeclaratorSyntax => node.Parent!.Parent != _root,
        AttributeArgumentSyntax { NameEquals.Name: { Identifier.Text: "Version" or "MinVersion" or "ClientName" or "Proven" } name } =>
            model.GetSymbolInfo(name, cancellation).Symbol?.ContainingAssembly.Name != "Dike",
        _ => true,
    };

    /// <summary>The punctuation around what <see cref="IsIncluded"/> leaves out.</summary>
    private bool IsSeparator(SyntaxToken token) =>
        token.Parent is AttributeArgumentListSyntax || (token.Parent is VariableDeclarationSyntax fields && fields.Parent == _root)
        || IndexSyntax.IsComma(token, model.Compilation);

    /// <summary>The modifiers and name of a workflow's method, and the name of its class.</summary>
    private bool IsLeftOutOfPin(SyntaxToken token) => (_isWorkflow && token.Parent == declaration) || token.Text == pinned?.Name;

    /// <summary>No replay runs these, and they call the app's services. Following them would make most of the app part of the command.</summary>
    private bool IsReplyDelegate(SyntaxNode node) =>
        node is LambdaExpressionSyntax { Parent: ArgumentSyntax { Parent.Parent: InvocationExpressionSyntax call } }
        && MeaningsOf(call) is { Length: > 0 } methods
        && methods.All(method => method is { Name: "Then" or "From", ContainingType.Name: "Reply", ContainingAssembly.Name: "Dike" });

    private bool IsReplayed(SyntaxNode node) => !_delegates.Any(lambda => lambda.Contains(node));

    private ISymbol[] MeaningsOf(ExpressionSyntax expression)
    {
        SymbolInfo info = model.GetSymbolInfo(expression, cancellation);
        return info.Symbol is { } bound ? [bound] : [.. info.CandidateSymbols];
    }

    private void Write(string? text) => _text.Append(text).Append('\0');

    private void ReadNode(SyntaxNode node)
    {
        // Codecs refuse null by the annotations.
        if (node is TypeSyntax && !model.GetNullableContext(node.SpanStart).AnnotationsEnabled())
        {
            Write("#nullable disable");
        }

        if (node is SimpleNameSyntax name && IsReplayed(name))
        {
            ReadName(name);
        }
        else if (node is BlockSyntax or ArrowExpressionClauseSyntax or EqualsValueClauseSyntax or ConstructorInitializerSyntax
            or PrimaryConstructorBaseTypeSyntax && model.GetOperation(node, cancellation) is { } body && !_operations.Contains(body))
        {
            foreach (IOperation operation in body.DescendantsAndSelf().Where(one => _operations.Add(one) && IsReplayed(one.Syntax)))
            {
                ReadOperation(operation);
            }
        }
    }

    private void ReadName(SimpleNameSyntax name)
    {
        ISymbol[] meanings = MeaningsOf(name);
        if (meanings.All(symbol => symbol is IErrorTypeSymbol) && MustBind(name))
        {
            Request[] requests = RequestsOf(name);
            _requests.AddRange(requests);
            _hasUnboundNames |= requests.Length == 0;
        }

        foreach (string meaning in meanings.Select(Describe).Where(text => text.Length > 0).Distinct().OrderBy(text => text, StringComparer.Ordinal))
        {
            Write(name.IsVar ? "" : meaning);
        }

        // Of a constant only the value counts, and of a qualifier only the member after it.
        _symbols.UnionWith(meanings.Where(symbol => symbol is ITypeSymbol ? !IsQualifier(name) && !IsTarget(name) : IsMember(symbol)));
        _symbols.UnionWith(meanings.OfType<IFieldSymbol>().Select(field => field.Type));
    }

    private Request[] RequestsOf(SimpleNameSyntax name) => name.Parent is MemberAccessExpressionSyntax access
        ? [.. Request.Named(model.GetTypeInfo(access.Expression, cancellation).Type, name.Identifier.ValueText)]
        : [];

    private bool IsTarget(SyntaxNode name) => name.Parent is QualifiedNameSyntax or AliasQualifiedNameSyntax
        ? IsTarget(name.Parent)
        : name.Parent is TypeArgumentListSyntax { Parent: GenericNameSyntax generic } && MeaningsOf(generic).Any(Request.ChoosesTarget);

    private void ReadOperation(IOperation operation)
    {
        _symbols.Add(operation.Type is { IsStatic: false } type ? type : null);
        foreach (ISymbol member in ImplicitCalls.Of(operation, model).OfType<ISymbol>().Where(one => IsMember(one) && !SourcePieces.IsPlatform(one)))
        {
            _symbols.Add(member);
            _implicit.Add(Describe(member));
        }

        if (operation is IInvocationOperation call)
        {
            ReadConditions(call.TargetMethod);
        }
        else if (operation is IArgumentOperation { ArgumentKind: ArgumentKind.DefaultValue, Parameter: { } parameter } argument
            && !SourcePieces.IsPlatform(parameter))
        {
            // It may be the caller's line or file.
            Write(Format(((argument.Value as IConversionOperation)?.Operand ?? argument.Value).ConstantValue.Value));
        }
    }

    /// <summary>The compiler drops a call to a conditional method, and the side effects of its arguments.</summary>
    private void ReadConditions(IMethodSymbol method)
    {
        foreach (AttributeData attribute in method.GetAttributes())
        {
            if (attribute.AttributeClass is { } type && SymbolNames.Is(type, KnownNames.Conditional)
                && attribute.ConstructorArguments.FirstOrDefault().Value is string condition)
            {
                DirectiveTriviaSyntax? last = model.SyntaxTree.GetCompilationUnitRoot(cancellation).GetLastDirective(one => one.IsActive
                    && ((one as DefineDirectiveTriviaSyntax)?.Name ?? (one as UndefDirectiveTriviaSyntax)?.Name)?.Text == condition);
                bool isOfProject = model.SyntaxTree.Options.PreprocessorSymbolNames.Contains(condition);
                Write(Format(last is null ? isOfProject : last is DefineDirectiveTriviaSyntax));
            }
        }

        if (method.OverriddenMethod is { } overridden)
        {
            ReadConditions(overridden);
        }
    }

    private string NameOf(ISymbol symbol) => pinned is null
        ? symbol.ToDisplayString(FullName)
        : string.Concat(symbol.ToDisplayParts(FullName).Where(part => !SymbolEqualityComparer.Default.Equals(part.Symbol, pinned)));

    private string Describe(ISymbol symbol) => symbol switch
    {
        ITypeSymbol => NameOf(symbol),
        _ when pinned is not null && SymbolNames.IsOfSchedule(symbol) => "",
        IFieldSymbol { IsConst: true } constant => $"{constant.Type.ToDisplayString(FullName)} {Format(constant.ConstantValue)}",
        _ when !IsMember(symbol) => "",

        // A new version of .NET adds overloads. Only the class that "using static" selects is the user's choice.
        _ when SourcePieces.IsPlatform(symbol) => symbol.IsStatic ? symbol.ContainingType?.ToDisplayString(FullName) ?? "" : "",
        _ => NameOf(symbol),
    };

    /// <summary>A compiler that runs on .NET Framework prints floating-point numbers differently.</summary>
    public static string? Format(object? constant) => constant switch
    {
        float single => Format((double)single),
        double number => Format(BitConverter.DoubleToInt64Bits(number)),
        _ => SymbolDisplay.FormatPrimitive(constant!, quoteStrings: true, useHexadecimalNumbers: false),
    };

    public static bool IsMember(ISymbol symbol) => symbol is IFieldSymbol { IsConst: false } or IPropertySymbol or IEventSymbol
        or IMethodSymbol { MethodKind: not (MethodKind.LocalFunction or MethodKind.AnonymousFunction) };

    public static bool IsQualifier(SyntaxNode name) => name.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Expression == name || IsQualifier(access),
        QualifiedNameSyntax qualified => qualified.Left == name || IsQualifier(qualified),
        _ => false,
    };

    /// <summary>False for keywords and labels, which have no symbol in a call that does not bind yet.</summary>
    private static bool MustBind(SimpleNameSyntax name) => name.Identifier.Text is not ("var" or "nameof" or "_" or "unmanaged" or "notnull")
        && name.Parent is not (NameColonSyntax or NameEqualsSyntax)
        && !(name.Parent is AssignmentExpressionSyntax { Parent: InitializerExpressionSyntax } assignment && assignment.Left == name);
}

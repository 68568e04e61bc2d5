using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

/// <summary>
/// Follows what a constructor or setter is given into the members of its object: through other constructors, helpers and locals, in the order of the source. By names, for no body is bound.
/// </summary>
internal sealed class PackableRun(INamedTypeSymbol type)
{
    private readonly ISymbol[] _members = [.. PackableParts.MembersOf(type).Where(member => !member.IsStatic)];
    private readonly HashSet<(SyntaxNode Code, string Inputs, bool IsChosen, int Fed)> _entered = [];

    /// <summary>The names of the members that depend on what was given. To start a balance at zero is not to restore it.</summary>
    public HashSet<string> Fed { get; } = [];

    /// <summary>The assignments and calls that change a member, with its name.</summary>
    public HashSet<(SyntaxNode Change, string Member)> Changes { get; } = [];

    public PackableRun Of(IMethodSymbol method)
    {
        Enter(method, [.. method.Parameters.Select(parameter => parameter.Name)], isChosen: false);
        return this;
    }

    /// <param name="method">What runs.</param>
    /// <param name="inputs">Its parameters that depend on what was given. Such locals are added.</param>
    /// <param name="isChosen">Whether it depends on that whether it runs, or how often.</param>
    private void Enter(IMethodSymbol method, HashSet<string> inputs, bool isChosen)
    {
        SyntaxNode? code = (method.PartialImplementationPart ?? method).DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        if (code is not null && !_entered.Add((code, string.Join(",", inputs), isChosen, Fed.Count)))
        {
            return;
        }

        var scope = new Scope(method, code, inputs, isChosen);
        if (code is TypeDeclarationSyntax)
        {
            Fed.UnionWith(method.ContainingType.GetMembers().Where(member => ObjectMember.InitializerOf(member) is { } initializer
                ? inputs.Any(input => MemberComparers.Mentions(initializer, input))
                : inputs.Contains(member.Name) && member.ContainingType.IsRecord).Select(member => member.Name));
        }

        if (method.MethodKind == MethodKind.Constructor)
        {
            EnterFirstConstructor(scope);
        }

        // Local functions once more, for they may stand in front of their calls.
        SyntaxNode[] body = code is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax ? [.. code.DescendantNodes(node => node is not (ConstructorInitializerSyntax or AttributeListSyntax))] : [];
        foreach (SyntaxNode node in body.Concat(body.OfType<LocalFunctionStatementSyntax>().SelectMany(function => function.DescendantNodes())))
        {
            Follow(node, scope);
        }
    }

    private void EnterFirstConstructor(Scope scope)
    {
        ConstructorInitializerSyntax? initializer = (scope.Code as ConstructorDeclarationSyntax)?.Initializer;
        ArgumentListSyntax? arguments = initializer?.ArgumentList ?? (scope.Code as TypeDeclarationSyntax)?.BaseList?.Types.OfType<PrimaryConstructorBaseTypeSyntax>().FirstOrDefault()?.ArgumentList;
        INamedTypeSymbol? level = initializer.IsKind(SyntaxKind.ThisConstructorInitializer) ? scope.Method.ContainingType : scope.Method.ContainingType.BaseType;
        Call(level?.InstanceConstructors.Where(other => !other.IsSame(scope.Method) && (!other.IsImplicitlyDeclared || other.Parameters.IsEmpty)) ?? [], arguments?.Arguments ?? default, scope, isChosen: false);
    }

    private void Follow(SyntaxNode node, Scope scope)
    {
        if (NameDeclaredBy(node) is { } declared && node.Parent?.Parent != scope.Code && ReadsInput(node is ForEachStatementSyntax loop ? loop.Expression : SourceOf(node), node, scope))
        {
            scope.Inputs.Add(declared);
        }

        foreach (IdentifierNameSyntax changed in ChangedBy(node))
        {
            string name = changed.Identifier.ValueText;
            bool isFed = ReadsInput(ValueFor(changed, node), node, scope, except: changed);
            if (scope.IsLocal(changed))
            {
                scope.Inputs.UnionWith(isFed ? [name] : []);
            }
            else if (Array.Find(_members, member => member.Name == name && member is IFieldSymbol or IPropertySymbol) is { } member && MayChange(node, changed, member))
            {
                Changes.Add((node, name));
                Fed.UnionWith(isFed ? [name] : []);
                if (node is AssignmentExpressionSyntax && member is IPropertySymbol { SetMethod: { } setter })
                {
                    Enter(setter, isFed ? ["value"] : [], IsChosen(node, scope));
                }
            }
        }

        if (node is InvocationExpressionSyntax { Expression: IdentifierNameSyntax called } local && ReadsInput(local.ArgumentList, node, scope))
        {
            scope.Inputs.UnionWith(scope.Code!.DescendantNodes().OfType<LocalFunctionStatementSyntax>().Where(function => function.Identifier.ValueText == called.Identifier.ValueText)
                .SelectMany(function => function.ParameterList.Parameters).Select(parameter => parameter.Identifier.ValueText));
        }

        if (node is IdentifierNameSyntax helper)
        {
            SyntaxNode callee = helper.Parent is MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax } access ? access : helper;
            IEnumerable<IMethodSymbol> named = _members.OfType<IMethodSymbol>().Where(method => method.Name == helper.Identifier.ValueText);
            if (callee.Parent is InvocationExpressionSyntax call)
            {
                Call(named, call.ArgumentList.Arguments, scope, IsChosen(node, scope));
            }
            else
            {
                named.ToList().ForEach(handedOn => Enter(handedOn, [], ReadsInput(SourceOf(node), node, scope)));
            }
        }
    }

    /// <summary>Every overload that takes so many arguments.</summary>
    private void Call(IEnumerable<IMethodSymbol> overloads, SeparatedSyntaxList<ArgumentSyntax> arguments, Scope scope, bool isChosen)
    {
        foreach (IMethodSymbol method in overloads.Where(method => method.Parameters.Count(one => one is { IsOptional: false, IsParams: false }) <= arguments.Count
            && (arguments.Count <= method.Parameters.Length || method.Parameters.Any(one => one.IsParams))))
        {
            IEnumerable<string> inputs = arguments.Where(argument => NamesInput(argument.Expression, scope))
                .Select(argument => argument.NameColon?.Name.Identifier.ValueText ?? method.Parameters[Math.Min(arguments.IndexOf(argument), method.Parameters.Length - 1)].Name);
            Enter(method, [.. inputs], isChosen);
        }
    }

    private bool ReadsInput(SyntaxNode value, SyntaxNode place, Scope scope, SyntaxNode? except = null) => NamesInput(value, scope, except) || IsChosen(place, scope);

    /// <summary>By the head of a branch or loop around it.</summary>
    private bool IsChosen(SyntaxNode place, Scope scope) => scope.IsChosen || place.Ancestors().OfType<StatementSyntax>().Where(outer => outer is not ExpressionStatementSyntax)
        .SelectMany(outer => outer.ChildNodes().OfType<ExpressionSyntax>()).Any(head => NamesInput(head, scope));

    private bool NamesInput(SyntaxNode value, Scope scope, SyntaxNode? except = null) => value.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>().Any(name => name != except
        && (scope.IsLocal(name) ? scope.Inputs.Contains(name.Identifier.ValueText) : ShowsInput(name.Identifier.ValueText, [])));

    /// <summary>Whether a member has it, or is code that names one which has.</summary>
    private bool ShowsInput(string name, HashSet<string> seen) => Fed.Contains(name)
        || (seen.Add(name) && _members.Where(member => member.Name == name && (member is IMethodSymbol || ObjectMember.HasAccessorBody(member))).SelectMany(member => member.DeclaringSyntaxReferences)
            .SelectMany(code => code.GetSyntax().DescendantNodes()).OfType<IdentifierNameSyntax>().Any(inner => ShowsInput(inner.Identifier.ValueText, seen)));

    /// <summary>What is assigned or has something assigned in it, what is added to, what a call gets by reference, and what a call whose value is dropped is made on or given.</summary>
    private static IEnumerable<IdentifierNameSyntax> ChangedBy(SyntaxNode node) => (node switch
    {
        AssignmentExpressionSyntax assignment => assignment.Left.DescendantNodesAndSelf(part => part is not BracketedArgumentListSyntax),
        PrefixUnaryExpressionSyntax or PostfixUnaryExpressionSyntax when Places.MayBeChanged(node.ChildNodes().First()) => node.DescendantNodes(part => part is not BracketedArgumentListSyntax),
        InvocationExpressionSyntax { Parent: ExpressionStatementSyntax or ArrowExpressionClauseSyntax } => node.DescendantNodes(),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Add" or "TryAdd" or "Append" } adding } => adding.Expression.DescendantNodesAndSelf(),
        InvocationExpressionSyntax call => call.ArgumentList.Arguments.Where(IsByReference).SelectMany(argument => argument.DescendantNodes()),
        _ => [],
    }).OfType<IdentifierNameSyntax>();

    private static SyntaxNode ValueFor(SyntaxNode changed, SyntaxNode change) => change switch
    {
        AssignmentExpressionSyntax { Left: TupleExpressionSyntax places, Right: TupleExpressionSyntax values } when places.Arguments.Count == values.Arguments.Count =>
            values.Arguments[places.Arguments.IndexOf(place => place.Contains(changed))],
        AssignmentExpressionSyntax { Left: IdentifierNameSyntax or MemberAccessExpressionSyntax } assignment => assignment.Right,
        _ => change,
    };

    private static bool MayChange(SyntaxNode change, SyntaxNode name, ISymbol member) =>
        change is not InvocationExpressionSyntax || !Mutability.IsPlain(PackableParts.TypeOf(member)) || name.Ancestors().OfType<ArgumentSyntax>().Any(IsByReference);

    private static bool IsByReference(ArgumentSyntax argument) => argument.RefKindKeyword.ValueText is "ref" or "out";

    /// <summary>What gives a variable its value: the head of its statement.</summary>
    private static SyntaxNode SourceOf(SyntaxNode declaration) => declaration.AncestorsAndSelf().First(outer => outer is VariableDeclaratorSyntax || outer.Parent is StatementSyntax or ArrowExpressionClauseSyntax or MemberDeclarationSyntax);

    private static string? NameDeclaredBy(SyntaxNode node) => node switch
    {
        ParameterSyntax parameter => parameter.Identifier.ValueText,
        VariableDeclaratorSyntax variable => variable.Identifier.ValueText,
        SingleVariableDesignationSyntax variable => variable.Identifier.ValueText,
        ForEachStatementSyntax loop => loop.Identifier.ValueText,
        _ => null,
    };

    private sealed record Scope(IMethodSymbol Method, SyntaxNode? Code, HashSet<string> Inputs, bool IsChosen)
    {
        private readonly HashSet<string?> _locals = [.. Method.Parameters.Select(parameter => parameter.Name), .. Code is TypeDeclarationSyntax ? [] : Code?.DescendantNodes().Select(NameDeclaredBy) ?? []];

        /// <summary>A parameter may be named like a member, which then stands behind <c>this</c>.</summary>
        public bool IsLocal(IdentifierNameSyntax name) => _locals.Contains(name.Identifier.ValueText) && (name.Parent as MemberAccessExpressionSyntax)?.Name != name;
    }
}

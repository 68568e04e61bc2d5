using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>The calls in the code of one item.</summary>
internal sealed partial class ItemCode
{
    private static readonly string[] Reading =
        ["get_", "Contains", "TryGetValue", "TryPeek", "Peek", "IndexOf", "Find", "Exists", "TrueForAll", "Is", "Overlaps", "SetEquals", "To"];

    /// <summary>Whether a call writes to a log, which is no part of the state.</summary>
    public static bool IsLogging(IOperation call) =>
        call is IInvocationOperation { TargetMethod.ReturnsVoid: true } && call.Subject()?.Type?.Name == "ILogger"
        && (call.Symbol()!.ContainingNamespace.Name == "Logging" || call.Symbol() is IMethodSymbol { IsPartialDefinition: true });

    /// <summary>Everything else of Dike draws numbers, or makes requests in the order of the calls.</summary>
    private static bool IsPureOfDike(IMethodSymbol method) => method switch
    {
        { MethodKind: MethodKind.PropertyGet } => method.Name != "get_Random",
        { Name: "Reject" or "With" } => method.ContainingType.Is(KnownNames.Reply),
        _ => method is { Name: "GetSetting" } or { ContainingType.Name: "RejectionMessage" },
    };

    private static bool IsValue(ITypeSymbol? type) => type is null or { SpecialType: SpecialType.System_String }
        || (type.IsValueType && type.Name != "Enumerator" && !Mutability.CanChange(type))
        || (type.IsOfFramework() && type.Name is "StringComparer" or "Encoding" or "Regex" or "Uri" or "Version" or "CultureInfo");

    /// <param name="call">A call, a creation, a property or a method group.</param>
    /// <param name="method">What it runs.</param>
    /// <param name="first">The role of the first argument, if the call does not show it.</param>
    private void Call(IOperation call, IMethodSymbol? method, ItemRole first = ItemRole.Varying)
    {
        Visit(call.Receiver());
        foreach (IArgumentOperation argument in call.Arguments())
        {
            if (argument.Parameter?.RefKind is RefKind.Ref or RefKind.Out)
            {
                Write(argument.Value, AccessMode.Plain, call);
            }
            else
            {
                Visit(argument.Value);
            }
        }

        Visit((call as IObjectCreationOperation)?.Initializer);
        if (method is null || IsLogging(call))
        {
            return;
        }

        if (engine.Reads(method) || method.MethodKind == MethodKind.DelegateInvoke)
        {
            Enter(call, engine.Implementations.OnlyOverride(method.AsDeclared(), call), call.Receiver(), first);
        }
        else if (IsKnown(call, method))
        {
            CallFramework(call, method);
        }
        else
        {
            Refuse(call);
        }
    }

    /// <summary>Code without a body is known if it is of .NET, or if it gets nothing that it could change.</summary>
    private static bool IsKnown(IOperation call, IMethodSymbol method)
    {
        if (method.ContainingAssembly?.Name == "Dike" && !SequenceTypes.IsCollection(method.ContainingType))
        {
            return IsPureOfDike(method);
        }

        return method.IsOfFramework()
            ? call.Arguments().All(given => given.Value.Type?.TypeKind != TypeKind.Delegate || given.Value is IDelegateCreationOperation)
            : IsValue(call.Receiver()?.Type) && method.Parameters.All(parameter => IsValue(parameter.Type));
    }

    private void CallFramework(IOperation call, IMethodSymbol method)
    {
        bool isExtension = method is { IsStatic: true, ContainingType.Name: "CollectionExtensions" };
        IOperation? subject = isExtension ? call.Subject()?.Unconverted() : call.Receiver();
        IOperation[] arguments = [.. call.Arguments().Skip(isExtension ? 1 : 0).Select(argument => argument.Value)];
        IOperation[] changed = call is IInvocationOperation invocation ? [.. Mutators.ChangedBy(invocation).Select(one => one.Unconverted())] : [];
        foreach (IOperation given in arguments.Where(given =>
            SequenceTypes.IsCollection(given.Unconverted().Type) || changed.Contains(given.Unconverted())))
        {
            UseContent(given, null, AccessMode.Plain, changed.Contains(given.Unconverted()) ? call : null);
        }

        if (subject?.Type is not { } type || IsValue(type) || type.ContainingNamespace?.Name is "Immutable" or "Frozen"
            || (type.ContainingAssembly?.Name == "Dike" && !SequenceTypes.IsCollection(type))
            || method.ContainingType is { SpecialType: SpecialType.System_Object } or { Name: "KeyValuePair" or "IGrouping" })
        {
            return;
        }

        bool takesKey = method.AssociatedSymbol is IPropertySymbol { IsIndexer: true } || (SequenceTypes.IsKeyed(type)
            && method.Name is "Add" or "TryAdd" or "Remove" or "Contains" or "ContainsKey" or "TryGetValue" or "GetValueOrDefault");
        IOperation? key = takesKey ? arguments.FirstOrDefault() : null;
        if (method.Name is "GetValueOrDefault" || Array.Exists(Reading, verb => method.Name.StartsWith(verb, StringComparison.Ordinal)))
        {
            UseContent(subject, key, AccessMode.Plain);
            return;
        }

        // A removal leaves a gap in a hash collection, which a later item fills.
        bool removes = Mutators.TakesOut(method);
        AccessMode mode = removes && Roles.IsKeyed(subject, key) ? AccessMode.Remove : Commutations.Of(call, type);
        UseContent(subject, key, mode, call, fills: !removes || SequenceTypes.IsHashed(Roles.Resolve(subject).Type));
    }

    private void Enter(IOperation call, IMethodSymbol method, IOperation? receiver, ItemRole first)
    {
        var helper = (IMethodSymbol)method.Definition();
        IOperation? body = engine.BodyOf(helper).LastOrDefault();
        if (body is null && helper.MethodKind != MethodKind.DelegateInvoke && !helper.IsAbstract
            && (helper.IsImplicitlyDeclared || helper.MethodKind is MethodKind.Constructor or MethodKind.PropertyGet))
        {
            return;
        }

        if (body is null || (helper.CanBeOverridden() && !helper.ContainingType.IsSealed) || Roles.Scopes.Contains(body))
        {
            Refuse(call);
            return;
        }

        ItemRole caller = Roles.This;
        ItemRole callee = call is IObjectCreationOperation ? ItemRole.New : helper.IsNestedFunction() ? caller : Roles.Of(receiver);
        var given = helper.Parameters.Select(parameter => (Parameter: parameter, Value: CallAliases.ValueOf(call, parameter.Ordinal)))
            .Concat(helper.ContainingType.ExtensionParameter is { } extended ? [(extended, receiver)] : [])
            .Select(one => (one.Parameter, Role: one.Value is null ? one.Parameter.Ordinal == 0 ? first : ItemRole.Varying : Roles.Of(one.Value),
                Value: one.Value is null ? null : Roles.Resolve(one.Value)))
            .ToList();
        given.ForEach(one => Roles.Bind(one.Parameter, body, one.Role, one.Value));
        Roles.This = callee;
        Roles.Scopes.Push(body);
        _calls.Push(call);
        body.ChildOperations.ToList().ForEach(Visit);
        _calls.Pop();
        Roles.Scopes.Pop();
        Roles.This = caller;
    }
}

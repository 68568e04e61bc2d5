using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>Turns handler shapes into models. A faulty handler becomes a stub if its signature can at least be spelled, so that its callers compile.</summary>
internal sealed class HandlerParser(CodecBook codecs, INamedTypeSymbol machine, Compilation compilation)
{
    private readonly Dictionary<ITypeSymbol, string> _spelled = new(SymbolEqualityComparer.IncludeNullability);

    /// <summary>Adds the types of the valid handlers' arguments and results.</summary>
    public void AddCodecs(IEnumerable<HandlerShape> handlers)
    {
        foreach (HandlerShape handler in handlers.Where(handler => handler.Problem == HandlerProblem.None))
        {
            foreach (IParameterSymbol parameter in handler.WireParameters)
            {
                codecs.Add(parameter.Type, needsDelegates: handler.WireParameters.Length == 1);
            }

            if (handler.Result is { } result)
            {
                codecs.Add(result, needsDelegates: true);
            }
        }
    }

    /// <summary>The handlers' models, in the order given. Call after the codecs have their names.</summary>
    public IEnumerable<HandlerModel> Parse(IEnumerable<HandlerShape> handlers) => WithoutTwins([.. handlers.Where(CanBeSpelled)]).Select(ToModel);

    /// <summary>A stub has neither context nor <c>ref</c>, and may so come to look like another handler, which then stands for both.</summary>
    private static IEnumerable<HandlerShape> WithoutTwins(HandlerShape[] handlers) =>
        handlers.Where((handler, index) => handler.Problem == HandlerProblem.None || !handlers.Where((other, at) => at < index || other.Problem == HandlerProblem.None).Any(other =>
            other.ClientMethod == handler.ClientMethod && other.WireParameters.Select(one => one.Type).SequenceEqual(handler.WireParameters.Select(one => one.Type), SymbolEqualityComparer.Default)));

    private bool CanBeSpelled(HandlerShape handler) => handler.Problem switch
    {
        HandlerProblem.None => true,
        HandlerProblem.DuplicateClientMethod or HandlerProblem.CommandAndQuery or HandlerProblem.Generic => false,
        _ => handler.WireParameters.Select(parameter => parameter.Type).Concat(handler.Result is null ? [] : [handler.Result]).All(IsSpellable),
    };

    private bool IsSpellable(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => IsSpellable(array.ElementType),
        INamedTypeSymbol { IsRefLikeType: false, IsFileLocal: false, TypeKind: not TypeKind.Error } named =>
            SymbolNames.IsVisibleIn(compilation, type)
            && named.TypeArguments.All(IsSpellable)
            && (named.ContainingType is null || IsSpellable(named.ContainingType)),
        _ => false,
    };

    private HandlerModel ToModel(HandlerShape handler)
    {
        bool valid = handler.Problem == HandlerProblem.None;
        IMethodSymbol method = handler.Method;
        AttributeData? obsolete = handler.Obsolete;
        string[] omitted = [.. method.Parameters.Where(HandlerShape.IsContext).Select(parameter => parameter.Name)];
        string kind = handler.IsQuery ? "Query" : "Command";
        string wireName = WireNames.IsLegal(handler.WireName) ? handler.WireName : method.Name;
        return new HandlerModel(
            TypeNames.Identifier(method.Name),
            SymbolEqualityComparer.Default.Equals(method.ContainingType, machine) ? "" : TypeNames.ForCodec(method.ContainingType),
            TypeNames.Identifier(handler.ClientMethod),
            wireName,
            handler.Tag,
            handler.IsQuery,
            SymbolNames.NamedArgument(handler.Attribute, "Consistency", 0),
            handler.Form,
            handler.Result is null ? "" : Spell(handler.Result),
            handler.Result is null || !valid ? "" : codecs.NameOf(handler.Result),
            valid ? SignatureOf(handler) : "",
            new(method.Parameters.Select(parameter => ToModel(parameter, valid))),
            new(Documentation.Of(method, $"{kind} <c>{wireName}</c>.", omitted)),
            obsolete is null ? "" : ObsoleteText(obsolete),
            obsolete is not null && obsolete.ConstructorArguments.Any(argument => argument.Value is true),
            valid);
    }

    private ParameterModel ToModel(IParameterSymbol parameter, bool valid) => new(
        TypeNames.Identifier(parameter.Name),
        Spell(parameter.Type),
        HandlerShape.IsContext(parameter) ? "" : valid ? codecs.NameOf(parameter.Type) : "-",
        TypeNames.ExcludesNull(parameter.Type),
        DefaultValues.Of(parameter))
    {
        TakesNull = parameter.Type.IsReferenceType ? !TypeNames.ExcludesNull(parameter.Type) : SymbolNames.Is(parameter.Type, "System.Collections.Immutable.ImmutableArray`1"),
    };

    private string Spell(ITypeSymbol type) => _spelled.TryGetValue(type, out string? text) ? text : _spelled[type] = TypeNames.ForClient(type);

    private string SignatureOf(HandlerShape handler)
    {
        string parameters = string.Join(", ", handler.WireParameters.Select(parameter => codecs.ContractTypeOf(parameter.Type)));
        return $"({parameters}) -> {(handler.Result is null ? "void" : codecs.ContractTypeOf(handler.Result))}";
    }

    private static string ObsoleteText(AttributeData attribute)
    {
        IEnumerable<string> positional = attribute.ConstructorArguments.Select(argument => Literal(argument.Value));
        IEnumerable<string> named = attribute.NamedArguments
            .OrderBy(argument => argument.Key, StringComparer.Ordinal)
            .Select(argument => $"{argument.Key} = {Literal(argument.Value.Value)}");
        return $"[global::System.ObsoleteAttribute({string.Join(", ", positional.Concat(named))})]";
    }

    private static string Literal(object? value) =>
        value is null ? "null" : SymbolDisplay.FormatPrimitive(value, quoteStrings: true, useHexadecimalNumbers: false)!;
}

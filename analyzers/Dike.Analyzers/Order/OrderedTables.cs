using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Knows an <c>OrderedDictionary</c> also in the helpers that take it as an <c>IDictionary</c>. That is told to a helper by the call: to suspect every such parameter would
/// stand in the way of what else there is to say of a loop.
/// </summary>
/// <param name="known">A parameter of the body that is given one.</param>
internal sealed class OrderedTables(IParameterSymbol? known = null)
{
    private readonly List<IParameterSymbol> _parameters = known is null ? [] : [known];

    public bool Contains(IOperation? table) =>
        SequenceTypes.IsOrderedDictionary(table?.Type) || (table is IParameterReferenceOperation use && _parameters.Any(use.Parameter.IsSame));

    /// <summary>The parameters, as the body of the helper has them, that hide one.</summary>
    public IParameterSymbol[] GivenBy(IOperation call) => call is IInvocationOperation invocation && invocation.Arguments.Any(Hides)
        ? [.. invocation.Arguments.Where(Hides).Select(argument => ((IMethodSymbol)invocation.TargetMethod.Definition()).Parameters.ElementAtOrDefault(argument.Parameter!.Ordinal)).OfType<IParameterSymbol>()]
        : [];

    public void Enter(IOperation call) => _parameters.AddRange(GivenBy(call));

    private bool Hides(IArgumentOperation argument) => argument.Parameter?.Type.Name == "IDictionary" && Contains(argument.Value.Unconverted());
}

using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0135_ValidatorWrites
{
    public const string Id = "DIKE0135";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Validator of an update changes something",
        "A replay does not run the validator for a refused update, so it must not change '{0}'; do that after the await",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A refused update leaves no trace in the history, so the workflow would go another way when it is replayed.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static bool IsUpdate(IInvocationOperation call) => call.TargetMethod.ContainingType.Is("Dike.Workflows.DikeWorkflowUpdateExtensions");

    /// <summary>Checks the lambda or local function that a call of <c>flow.Update</c> passes.</summary>
    public static IEnumerable<Diagnostic> Check(IInvocationOperation call) =>
        from validator in call.Arguments.Select(argument => argument.Value).OfType<IDelegateCreationOperation>().SelectMany(BodiesOf)
        from use in validator.Descendants()
        where IsOutside(use, validator) && (DIKE0134_WorkflowStateWritten.IsWritten(use) || Draws(use))
        select Diagnostic.Create(Descriptor, use.Syntax.GetLocation(), use.Syntax.ToString());

    private static IEnumerable<IOperation> BodiesOf(IDelegateCreationOperation creation)
    {
        if (creation.Target is not IMethodReferenceOperation { Method: var method })
        {
            return [creation.Target];
        }

        return creation.Ancestors().Last().Descendants().Where(one => one is ILocalFunctionOperation local && local.Symbol.IsSame(method));
    }

    private static bool IsOutside(IOperation use, IOperation validator) =>
        ((use as ILocalReferenceOperation)?.Local ?? (ISymbol?)(use as IParameterReferenceOperation)?.Parameter) is { } variable
        && !variable.Locations.Any(place => validator.Syntax.Span.Contains(place.SourceSpan));

    private static bool Draws(IOperation use) => use.Type is { } type && WorkflowShape.IsContext(type)
        && use.Parent is IInvocationOperation { TargetMethod.Name: "NewGuid" } or IPropertyReferenceOperation { Property.Name: "Random" };
}

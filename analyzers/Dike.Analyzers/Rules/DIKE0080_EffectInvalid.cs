using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0080_EffectInvalid
{
    public const string Id = "DIKE0080";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Effect is invalid",
        "Effect '{0}' is invalid: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "An effect is a static method that returns a task. Its result goes to an internal command.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine) =>
        from handler in machine.Handlers
        from fault in FaultsOf(handler)
        where !string.IsNullOrEmpty(fault)
        select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, handler.Method), handler.Method.Name, fault);

    private static IEnumerable<string?> FaultsOf(HandlerShape handler) => handler switch
    {
        { Problem: HandlerProblem.EffectSignature or HandlerProblem.EffectResult } => [handler.Detail],
        { IsEffect: true } =>
            from option in handler.Attribute.NamedArguments
            where option.Value.Kind == TypedConstantKind.Primitive
            select EffectOptions.FindFault(option.Key, option.Value.Value),
        _ => [],
    };
}

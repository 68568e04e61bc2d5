using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0100_WorkflowInvalid
{
    public const string Id = "DIKE0100";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Workflow is invalid",
        "The workflow of '{0}' is invalid: {1}",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A workflow is a static async method of a state machine. Its input, signals and the values of its steps are stored.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(INamedTypeSymbol type, Compilation compilation) =>
        from fault in WorkflowShape.MethodsOf(type).Any() ? new WorkflowShape(type, compilation).FindProblems() : []
        select Diagnostic.Create(Descriptor, fault.At.Locations.Concat(type.Locations).First(place => place.IsInSource), type.Name, fault.Problem);

    /// <summary>Checks a call of a workflow's context, which stands in a type.</summary>
    public static Diagnostic? Check(IInvocationOperation call, INamedTypeSymbol? within)
    {
        if (call.Instance?.Type is not { } context || !WorkflowShape.IsContext(context) || WorkflowShape.ValueOf(context) is not { } machine)
        {
            return null;
        }

        string? problem = (call.TargetMethod.Name, call.TargetMethod.TypeArguments.FirstOrDefault()) switch
        {
            ("Signal", INamedTypeSymbol signal) when machine is not ITypeParameterSymbol
                && !WorkflowShape.SignalsOf(machine).Any(declared => declared.Type.IsSame(signal)) =>
                $"it waits for a signal that it does not declare; add [Awaits<{signal.Name}>] to the class",
            ("Start" or "Ask", _) when !machine.IsSame(within) && !machine.IsSame(within?.ContainingType) && !SharedHelpers.Contain(call.Syntax) =>
                $"the build cannot find the steps of this helper; give it a parameter of the type WorkflowContext<{machine.Name}>",
            _ => null,
        };
        return problem is null ? null : Diagnostic.Create(Descriptor, call.Syntax.GetLocation(), machine.Name, problem);
    }

    /// <summary>Checks a call of <c>flow.Update</c>.</summary>
    public static Diagnostic? CheckUpdate(IInvocationOperation call)
    {
        IOperation? flow = call.Arguments.FirstOrDefault()?.Value;
        if (((flow as IConversionOperation)?.Operand ?? flow)?.Type is not { } context
            || WorkflowShape.ValueOf(context) is not INamedTypeSymbol machine)
        {
            return null;
        }

        ITypeSymbol request = call.TargetMethod.TypeArguments[0];
        ITypeSymbol reply = call.TargetMethod.TypeArguments[1];
        if (request is ITypeParameterSymbol || reply is ITypeParameterSymbol
            || InteractionShape.UpdatesOf(machine).Any(declared => declared.Request.IsSame(request) && declared.Reply.IsSame(reply)))
        {
            return null;
        }

        string replyName = reply.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
        string problem = $"it waits for an update that it does not declare; add [DikeUpdate<{request.Name}, {replyName}>] to the class";
        return Diagnostic.Create(Descriptor, call.Syntax.GetLocation(), machine.Name, problem);
    }
}

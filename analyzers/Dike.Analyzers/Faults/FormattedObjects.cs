using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>
/// Finds the parameters through which a method of the project turns objects into text without a culture, as <c>Line(string format, params object[] values)</c> does.
/// The method itself does not know their types, so each value is judged where it becomes an object.
/// </summary>
internal static class FormattedObjects
{
    /// <summary>The values of a call that end so, each with its place among all that it gives as objects.</summary>
    public static IEnumerable<(IOperation Value, int Place)> In(IMethodSymbol method, IOperation call, BodyCollector body) =>
        !body.Engine.Reads(method) || !method.Parameters.Any(parameter => TakesObjects(parameter.Type)) ? [] : call.Arguments()
            .Where(argument => argument.Parameter is { } parameter && TakesObjects(parameter.Type)).SelectMany(argument => Formatting.ValuesOf(argument).Select(value => (argument.Parameter, Value: value)))
            .Select((given, place) => (given.Parameter, given.Value, Place: place))
            .Where(given => given.Value is IConversionOperation { Operand.Type.IsValueType: true } && IsFormatted(given.Parameter!, body.Engine, body.Aliases.Calls.Inquiry))
            .Select(given => (given.Value, given.Place));

    /// <summary>What a local of the type <see cref="object"/> was before it became one, if it is assigned once; any other value itself.</summary>
    public static IOperation Unboxed(IOperation value, BodyCollector body) =>
        value is ILocalReferenceOperation { Type.SpecialType: SpecialType.System_Object } && body.Aliases.Variables.OnlyValueOf(value) is var first && first != value
            ? first.Ancestors().TakeWhile(outer => outer is IConversionOperation { Type.SpecialType: not SpecialType.System_Object }).LastOrDefault() ?? first
            : value;

    private static bool TakesObjects(ITypeSymbol type) => type.SpecialType == SpecialType.System_Object || (type.Parts() is { Length: 1 } items && items[0].SpecialType == SpecialType.System_Object);

    private static bool IsFormatted(IParameterSymbol parameter, DeterminismEngine engine, Inquiry inquiry) => parameter.OriginalDefinition is var declared && inquiry.Ask(declared, new Answer(false), inner =>
    {
        IOperation[] uses = [.. engine.BodyOf(declared.ContainingSymbol).SelectMany(code => code.Descendants()).Where(use => use is IParameterReferenceOperation && use.Symbol().IsSame(declared))];

        // One that asks for the type first may treat numbers in its own way.
        return new Answer(!uses.Any(use => use.Assignment() is not null || use.Parent is IConversionOperation { IsImplicit: false } || use.User() is IIsPatternOperation or IIsTypeOperation or ISwitchOperation or ISwitchExpressionOperation)
            && uses.Any(use => !engine.Types.IsInReply(use) && !Formatting.IsOfException(use, declared.ContainingSymbol) && Formats(use, engine, inner)));
    }).IsFormatted;

    private static bool Formats(IOperation use, DeterminismEngine engine, Inquiry inquiry) => use.User() switch
    {
        IInterpolationOperation { FormatString: null, Parent.Parent: not IConversionOperation } or IBinaryOperation { OperatorMethod: null, Type.SpecialType: SpecialType.System_String } => true,
        IInvocationOperation { TargetMethod.Name: nameof(ToString), Arguments.IsEmpty: true } => use.Type!.SpecialType == SpecialType.System_Object,
        IInvocationOperation { TargetMethod: var method } call when method.IsOfFramework() =>
            call.Parent is not IInterpolatedStringAppendOperation && !Formatting.HasCulture(call) && !Formatting.FormatOf(call).Contains(':')
            && engine.Catalogue.Find(method)?.Condition == Catalogue.Condition.Formats,
        IInvocationOperation call => engine.Reads(call.TargetMethod)
            && call.Arguments.Any(given => given.Value.Unconverted() == use && TakesObjects(given.Parameter!.Type) && IsFormatted(given.Parameter, engine, inquiry)),
        _ => false,
    };

    private sealed record Answer(bool IsFormatted);
}

using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Knows a <c>DateTime</c> whose kind is always UTC, so that the host's zone has no say in what becomes of it. A codec keeps the kind; a member that nobody has set has none.</summary>
internal sealed class Zones
{
    private readonly BodyCollector _body;
    private readonly Origins _origins;

    /// <summary>Ends the look into long sums, and into locals that are made of each other.</summary>
    private int _budget = 256;

    public Zones(BodyCollector body) => (_body, _origins) = (body, new Origins(body.Engine, IsUtc));

    public bool IsUtc(IOperation? value) => value is not null && --_budget > 0 && _body.Aliases.Variables.OnlyValueOf(value) is var time && time switch
    {
        _ when time != value.Unconverted() => IsUtc(time),
        _ when time.IsNull() || time.Symbol()?.Name is "UtcDateTime" or "UtcNow" or "UnixEpoch" or "ToUniversalTime" => true,
        _ when time.Given(nameof(DateTimeKind))?.ConstantValue.Value is (int)DateTimeKind.Utc => true,

        // Sums and dates keep the kind.
        IBinaryOperation or ICompoundAssignmentOperation => IsUtc(time.ChildOperations.First()),
        _ when time.Receiver() is { Type: var owner } earlier && (owner?.SpecialType == SpecialType.System_DateTime || (IsNullable(owner) && time is IPropertyReferenceOperation)) => IsUtc(earlier),
        IConditionalOperation choice => IsUtc(choice.WhenTrue) && IsUtc(choice.WhenFalse),
        ICoalesceOperation either => IsUtc(either.Value) && IsUtc(either.WhenNull),
        ILocalReferenceOperation local =>
            Origins.IsNeverChanged(local, _body.Engine) && _body.Aliases.Variables.UsesOf(local.Local, local).FirstOrDefault() is IPatternOperation { Parent: IIsPatternOperation test } && IsUtc(test.Value),
        _ => _origins.AllHold(time, holdsOfDefault: IsNullable(time.Type)),
    };

    private static bool IsNullable(ITypeSymbol? type) => type?.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T;
}

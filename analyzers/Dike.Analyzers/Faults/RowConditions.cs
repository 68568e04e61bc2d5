using System.Collections.Immutable;
using System.Globalization;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Decides whether the <see cref="Condition"/> of a row holds at one use of its member.</summary>
internal static class RowConditions
{
    public static void Add(CatalogueRow row, ISymbol member, IOperation use, BodyCollector body)
    {
        var step = new Step(member, use.Syntax);
        if (row is { Fault: Fault.Culture or Fault.Exception } or { Fault: Fault.Environment, Verdict: Verdict.Warning } && Formatting.IsOfException(use, body))
        {
            return;
        }

        switch (row.Condition)
        {
            case Condition.Formats:
                Formatting.AddArguments(member, use, body, Formatting.HasCulture(use));
                break;
            case Condition.Compares when member.Name == ".ctor" && StateCollectionRules.Is(member.ContainingType) && use.Given("IComparer") is null:
                // Sorted state collections compare strings by ordinal.
                body.Summary.TypeUses.AddRange(SortedStateRules.ElementsOf(member.ContainingType.TypeArguments[0])
                    .Where(element => element.SpecialType == SpecialType.None).Select(element => new TypeUse(Behaviour.Compare, element, step)));
                break;
            case Condition.Compares when use.Given("IComparer", "Comparison") is null && !IsGivenComparerNext(use):
            case Condition.Hashes:
                if (FrameworkCalls.KeyOf(member) is { } key)
                {
                    body.Summary.TypeUses.Add(new TypeUse(row.Condition == Condition.Hashes ? Behaviour.Hash : Behaviour.Compare, key, step));
                }

                break;
            case var _ when Holds(row.Condition, member, use, body):
                body.Add(row, step);
                break;
        }

        if (row.Condition == Condition.OwnFormat)
        {
            Formatting.AddZone(use.Receiver(), Formatting.FormatOf(use), use.Syntax, body);
        }

        // The row is about the zone. The date is also parsed in the thread's culture.
        if (row.Condition == Condition.NoStyle && !Formatting.HasCulture(use))
        {
            body.Add(CatalogueText.Rows["M:System.DateOnly.Parse(*)"], step);
        }
    }

    private static bool Holds(Condition condition, ISymbol member, IOperation use, BodyCollector body) => condition switch
    {
        Condition.Always => true,
        Condition.NoCulture => !Formatting.HasCulture(use) && use.Given("StringComparison") is null && TakesText((IMethodSymbol)member),
        Condition.OwnFormat => !Formatting.HasCulture(use) && Formatting.NeedsCulture(use.Receiver(), member.ContainingType, Formatting.FormatOf(use), body),
        Condition.NotUtc => !new Zones(body).IsUtc((use as IConversionOperation)?.Operand ?? use.Subject()),
        Condition.Inexact => !IsExactPower(use),
        Condition.Compresses => use.Given("CompressionMode")?.Symbol()?.Name != "Decompress",
        Condition.Salted => use.Given("RSASignaturePadding") is { } padding && body.Aliases.Variables.ValuesOf(padding).Any(value => value.Symbol()?.Name == "Pss"),
        Condition.NoStyle => !KeepsZoneOut(member, use),
        Condition.Unstamped =>
            !use.Root().Descendants().Any(time => time.Symbol()?.Name is "LastWriteTime" or "ModificationTime" && time.IsOverwritten()),
        Condition.ReadsTimes => HoldsTime(use.Type, new(SymbolEqualityComparer.Default)) && !IsOwnText(use.Subject(), body),
        Condition.Used => Capacities.Matters(use, body),
        Condition.Unsorted => !IsSortedOrCounted(use),
        Condition.Distinguishable => FrameworkCalls.KeyOf(member) is { SpecialType: SpecialType.None, TypeKind: not TypeKind.Enum } && ComparesOneMember(use),
        Condition.ForeignException => use.Receiver()?.Unconverted().Type is not { } thrown || !body.Engine.Reads(thrown),
        Condition.NotInvariant => !(use.Ancestors().TakeWhile(outer => outer is IBinaryOperation or IConditionalOperation).LastOrDefault() ?? use).Descendants().Any(part => part.Symbol()?.Name == "CultureInvariant"),
        Condition.Timeout => use.Given("TimeSpan") is { } timeout && timeout.Symbol()?.Name is not ("InfiniteMatchTimeout" or "InfiniteTimeSpan"),
        _ => false,
    };

    private static bool HoldsTime(ITypeSymbol? type, HashSet<ITypeSymbol> seen) => type is not null && (type.Is("System.DateTime") || type.Is("System.DateTimeOffset") || type.Parts().Any(part => HoldsTime(part, seen))
        || (!type.IsOfFramework() && seen.Add(type.OriginalDefinition)
            && type.Levels().SelectMany(level => level.GetMembers()).Any(member => member is IPropertySymbol { IsStatic: false, SetMethod.DeclaredAccessibility: Accessibility.Public } property
                && !property.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "JsonIgnoreAttribute" or "JsonConverterAttribute") && HoldsTime(property.Type, seen))));

    /// <summary>A copy by way of JSON, or the machine's own export: each time is written with what it takes to read it.</summary>
    private static bool IsOwnText(IOperation? text, BodyCollector body) =>
        (body.Member.Name == "Import" && body.Engine.Types.IsPartOfMachine(body.Member.ContainingType))
        || (text is not null && body.Aliases.Variables.OnlyValueOf(text).Symbol() is { ContainingType.Name: "JsonSerializer" });

    private static bool IsGivenComparerNext(IOperation use) => use.User() is IInvocationOperation { TargetMethod.Name: "WithComparer" or "WithComparers" }
        || (use.Symbol()?.Name == "CreateBuilder" && use.Root().Descendants().Any(other => other.Symbol()?.Name == "KeyComparer" && other.IsOverwritten()));

    private static bool TakesText(IMethodSymbol method) => method.Parameters.IsEmpty || method.Parameters[0].Type is { SpecialType: SpecialType.System_String } or { IsRefLikeType: true };

    /// <summary>A comparison of more, or one that is not written here, is taken to be total.</summary>
    private static bool ComparesOneMember(IOperation sort) =>
        sort.Descendants().OfType<IAnonymousFunctionOperation>().FirstOrDefault()?.Descendants().OfType<IMemberReferenceOperation>().Where(member => member.Instance is IParameterReferenceOperation).ToArray()
            is { Length: 2 };

    private static bool IsSortedOrCounted(IOperation items) => items.User().Symbol()?.Name switch
    {
        "Where" or "Select" or "OfType" or "Cast" => IsSortedOrCounted(items.User()!),
        var name => name is "OrderBy" or "OrderByDescending" or "Order" or "Length" or "Count" or "Any" or "All" or "Contains" or "Single" or "SingleOrDefault",
    };

    private static bool KeepsZoneOut(ISymbol parse, IOperation use)
    {
        bool hasOffset = parse.ContainingType.Name == nameof(DateTimeOffset);
        IOperation? given = use.Given(nameof(DateTimeStyles));
        if (given is { ConstantValue.HasValue: false })
        {
            return true;
        }

        var styles = (DateTimeStyles)(given?.ConstantValue.Value as int? ?? 0);
        string format = Formatting.FormatOf(use);
        bool isSaidByFormat = format.Length > 1 && (hasOffset ? format.Contains('z') : format.IndexOfAny(['z', 'Z', 'K']) < 0 && !styles.HasFlag(DateTimeStyles.AssumeUniversal));
        return !styles.HasFlag(DateTimeStyles.AssumeLocal)
            && (isSaidByFormat || (styles & (hasOffset ? DateTimeStyles.AssumeUniversal : DateTimeStyles.RoundtripKind | DateTimeStyles.AdjustToUniversal)) != 0);
    }

    /// <summary>A power that can be held exactly comes out exactly everywhere: one of 2, as a backoff takes it, or a small one of whole constants.</summary>
    private static bool IsExactPower(IOperation power)
    {
        IOperation[] operands = [.. power.Arguments().OrderBy(argument => argument.Parameter?.Ordinal).Select(argument => argument.Value)];
        double[] known = [.. operands.Select(operand => operand.ConstantValue.Value switch { double number => number, float number => number, _ => double.NaN })];
        return operands.Length == 2
            && operands[1] is IConversionOperation { Operand.Type.SpecialType: >= SpecialType.System_SByte and <= SpecialType.System_UInt64 }
            && (known[0] == 2 || (known[0] % 1 == 0 && known[1] >= 0 && Math.Abs(Math.Pow(known[0], known[1])) <= (power.Type?.SpecialType == SpecialType.System_Double ? 1e15 : 1e7)));
    }
}

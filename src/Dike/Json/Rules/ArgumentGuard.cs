using Dike.Compatibility;
using Dike.Migration;

namespace Dike.Json;

/// <summary>The checks that an operator has turned off.</summary>
/// <param name="SkipsValidation">Whether all validation attributes and <c>IValidatableObject</c> are off.</param>
/// <param name="Unchecked">The types and attributes whose code need not run.</param>
internal sealed record WaivedChecks(bool SkipsValidation, IReadOnlyList<string> Unchecked)
{
    public static WaivedChecks None { get; } = new(SkipsValidation: false, []);
}

/// <summary>
/// Keeps a tool that lacks the app's assembly from skipping a check of a method's arguments. It applies the validation attributes of .NET, and
/// refuses the method if anything else could check or change an argument. Thread-safe.
/// </summary>
internal sealed class ArgumentGuard
{
    private const string NotPublished = "the node does not say whether it has code, because Dike 0.5 or earlier has built the machine";

    private readonly ArgumentRules? _rules;

    public ArgumentGuard(MachineSchema schema, Layout arguments, WaivedChecks waived)
    {
        if (!waived.SkipsValidation)
        {
            var published = new MachineContract(schema.Sheet.Machine, StateScope.Key, 1, 1, "", "published") { CallNotes = schema.Text };
            _rules = new ArgumentRules(new WebJson(published), arguments);
        }

        bool isNoted = schema.Notes(SchemaNote.CodeIsNoted.Kind).Any();
        IEnumerable<(string Name, string Reason)> types =
            from type in WebJson.Reach(arguments)
            where type.Form is LayoutForm.Class or LayoutForm.Struct or LayoutForm.Enum
            let code = schema.Notes(SchemaNote.Code, type.Type).FirstOrDefault(isNoted || type.Form == LayoutForm.Enum ? null : NotPublished)
            where code is not null
            orderby type.Label
            select (type.Label, $"{type.Label}: {code}.");
        IEnumerable<(string Name, string Reason)> rules =
            from rule in _rules?.Unsupported ?? []
            select (rule.Rule, $"{rule.Place}: it has the validation {rule.Rule}.");
        (string Name, string Reason)[] open = [.. types.Concat(rules).Where(one => !waived.Unchecked.Contains(one.Name)).Distinct()];
        if (open.Length > 0)
        {
            Refusal = $"The arguments of {arguments.Label} may have checks that only your app can run. "
                + string.Join(' ', open.Select(one => one.Reason));
            Waivers = string.Join(' ', open.Select(one => $"--unchecked {one.Name}").Distinct());
        }
    }

    /// <summary>Names each type and attribute whose code the tool would skip. Null if there is none.</summary>
    public string? Refusal { get; }

    /// <summary>The options of the command line that lift the <see cref="Refusal"/>.</summary>
    public string Waivers { get; } = "";

    public string WaysOut => "Add a method that takes plain values, and makes and checks the arguments in its handler. "
        + $"Or, if you know that the values pass those checks unchanged, give {Waivers}";

    /// <inheritdoc cref="ArgumentRules.Check"/>
    public IReadOnlyList<(string Place, string Message)> Check(ReadOnlySpan<byte> arguments)
    {
        try
        {
            return _rules?.Check(arguments) ?? [];
        }
        catch (MigrationException)
        {
            return [("arguments", "Validation attributes cannot be checked beside the default value of a [MemoryPackable] type.")];
        }
    }
}

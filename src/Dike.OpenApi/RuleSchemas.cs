using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Text.Json.Nodes;
using Dike.AspNetCore.Binding;
using Dike.AspNetCore.Validation;
using Dike.Json;
using Microsoft.OpenApi;

namespace Dike.OpenApi;

/// <summary>Adds the validation attributes of a parameter or member to its schema.</summary>
/// <param name="rules">Null if it has none.</param>
/// <param name="declared">Its type.</param>
internal sealed class RuleSchemas(MemberRules? rules, Type declared)
{
    private readonly Type _type = Nullable.GetUnderlyingType(declared) ?? declared;
    private readonly ValidationAttribute[] _all = rules?.Attributes ?? [];

    public bool RefusesNull => HasRequired || OfValues.Any(rule => !rule.IsValid(null));

    /// <summary>Whether a member must not be left null. An initializer may still give it a value.</summary>
    public bool IsRequired => HasRequired && (!declared.IsValueType || _type != declared);

    /// <summary>Whether the rules choose among the values of an enum.</summary>
    public bool LimitsNames => _type.IsEnum && !_type.IsDefined(typeof(FlagsAttribute), inherit: false) && OfValues.Any();

    /// <summary>The attributes of .NET, whose meaning is known.</summary>
    private IEnumerable<ValidationAttribute> Standard => _all.Where(rule => rule.GetType().Assembly == typeof(ValidationAttribute).Assembly);

    private bool HasRequired => Standard.Any(rule => rule is RequiredAttribute);

    private IEnumerable<ValidationAttribute> OfValues =>
        Standard.Where(rule => rule is RangeAttribute or AllowedValuesAttribute or DeniedValuesAttribute);

    private bool HasKeywords => !UrlValue.IsBytes(_type) && !_type.IsEnum;

    public bool Accepts(object value) => OfValues.All(rule => rule.IsValid(value));

    public void Apply(OpenApiSchema schema)
    {
        foreach (ValidationAttribute rule in HasKeywords ? Standard : [])
        {
            TryApply(schema, rule);
        }
    }

    /// <summary>Adds to a comment the messages of the rules for which JSON Schema has no keyword.</summary>
    public string? Describe(string? comment)
    {
        IEnumerable<ValidationAttribute> shown = Standard.Where(rule => rule is RequiredAttribute or EnumDataTypeAttribute
            || rule.GetType() == typeof(DataTypeAttribute) || (LimitsNames && OfValues.Contains(rule)) || (HasKeywords && TryApply(new(), rule)));
        string[] messages = [.. _all.Where(rule => !shown.Any(other => ReferenceEquals(other, rule))).Select(MessageOf)];
        return messages.Length == 0 ? comment : $"{comment} Can be refused with: {string.Join(' ', messages)}".Trim();
    }

    /// <summary>JSON Schema has limits only for finite numbers.</summary>
    private static string? LimitOf(object limit) =>
        WebJson.IsNumber(limit.GetType().Name) && limit is not (double.NegativeInfinity or double.PositiveInfinity)
            ? Convert.ToString(limit, CultureInfo.InvariantCulture)
            : null;

    private static bool TryApplyRange(OpenApiSchema schema, RangeAttribute range)
    {
        (string? minimum, string? maximum) = (LimitOf(range.Minimum), LimitOf(range.Maximum));
        schema.Minimum = range.MinimumIsExclusive ? null : minimum ?? schema.Minimum;
        schema.ExclusiveMinimum = range.MinimumIsExclusive ? minimum : null;
        schema.Maximum = range.MaximumIsExclusive ? null : maximum;
        schema.ExclusiveMaximum = range.MaximumIsExclusive ? maximum : null;
        return (minimum ?? maximum) is not null;
    }

    private static List<JsonNode> Values(OpenApiSchema schema, object?[] values) =>
    [
        .. from value in values
           where value is not null
           let text = value is bool isTrue ? (isTrue ? "true" : "false") : Convert.ToString(value, CultureInfo.InvariantCulture)!
           let isBare = schema.Type != JsonSchemaType.String && (value is bool || (LimitOf(value) is not null && text != "NaN"))
           select isBare ? JsonNode.Parse(text)! : text,
    ];

    private string MessageOf(ValidationAttribute rule)
    {
        try
        {
            return rule.FormatErrorMessage(rules!.DisplayName);
        }
        catch (FormatException)
        {
            // An attribute of the user's can fill more placeholders when it runs.
            return rule.ErrorMessage ?? "";
        }
    }

    private bool TryApply(OpenApiSchema schema, ValidationAttribute rule)
    {
        switch (rule)
        {
            case RangeAttribute range:
                return TryApplyRange(schema, range);
            case RequiredAttribute { AllowEmptyStrings: false } when _type == typeof(string):
                ApplyLength(schema, Math.Max(1, schema.MinLength ?? 0), -1);
                return true;
            case StringLengthAttribute length:
                ApplyLength(schema, length.MinimumLength, length.MaximumLength);
                return true;
            case LengthAttribute length:
                ApplyLength(schema, length.MinimumLength, length.MaximumLength);
                return true;
            case MinLengthAttribute length:
                ApplyLength(schema, length.Length, -1);
                return true;
            case MaxLengthAttribute length:
                ApplyLength(schema, 0, length.Length);
                return true;
            case RegularExpressionAttribute { Pattern: var pattern }:
                // The attribute matches the whole string, and JSON Schema any part of it.
                schema.Pattern = pattern is ['^', .., '$'] && !pattern.Contains('|', StringComparison.Ordinal) ? pattern : $"^(?:{pattern})$";
                return true;
            case EmailAddressAttribute or UrlAttribute or Base64StringAttribute:
                schema.Format = rule switch { EmailAddressAttribute => "email", UrlAttribute => "uri", _ => "byte" };
                return true;
            case AllowedValuesAttribute allowed:
                schema.Enum = Values(schema, allowed.Values);
                return true;
            case DeniedValuesAttribute denied:
                schema.Not = Values(schema, denied.Values) is [_, ..] values ? new OpenApiSchema { Enum = values } : schema.Not;
                return true;
            default:
                return false;
        }
    }

    /// <summary>A minimum of 0 and a negative maximum are no limits.</summary>
    private void ApplyLength(OpenApiSchema schema, int minimum, int maximum)
    {
        int? least = minimum > 0 ? minimum : null;
        int? most = maximum is >= 0 and < int.MaxValue ? maximum : null;
        if (_type == typeof(string) || !_type.IsAssignableTo(typeof(IEnumerable)))
        {
            schema.MinLength = least ?? schema.MinLength;
            schema.MaxLength = most ?? schema.MaxLength;
        }
        else if (schema.Type == JsonSchemaType.Array)
        {
            schema.MinItems = least ?? schema.MinItems;
            schema.MaxItems = most ?? schema.MaxItems;
        }
        else
        {
            schema.MinProperties = least ?? schema.MinProperties;
            schema.MaxProperties = most ?? schema.MaxProperties;
        }
    }
}

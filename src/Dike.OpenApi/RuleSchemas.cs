using System.Globalization;
using System.Text.Json.Nodes;
using Dike.Json;
using Dike.Migration;
using Microsoft.OpenApi;
using static Dike.OpenApi.Schemas;

namespace Dike.OpenApi;

/// <summary>Adds the rules of validation attributes to the schema of a parameter or member.</summary>
internal static class RuleSchemas
{
    public static IOpenApiSchema Apply(IOpenApiSchema schema, Layout type, ValueRule[] rules)
    {
        if (type is { Form: LayoutForm.Enum, IsFlags: false } && rules.Any(rule => !rule.IsOnlyForNull))
        {
            // The enum's component is shared, so the names that pass are listed in place.
            return Choice(type.Members.Where(one => rules.All(rule => rule.Accepts(ValueOf(one)))).Select(one => one.Name));
        }

        if (schema is OpenApiSchema inline && !type.IsBytes)
        {
            Array.ForEach(rules, rule => Apply(inline, type, rule));
        }

        return schema;
    }

    /// <summary>Adds to a comment the messages of the rules for which JSON Schema has no keyword.</summary>
    public static string? Describe(string? comment, Layout type, ValueRule[] rules)
    {
        string[] messages = [.. rules.Where(rule => !rule.IsOnlyForNull && !HasKeyword(type, rule)).Select(rule => rule.Message)];
        return messages.Length == 0 ? comment : $"{comment} Can be refused with: {string.Join(' ', messages)}".Trim();
    }

    private static RuleValue ValueOf(LayoutMember name) => new(name.Id.ToString(CultureInfo.InvariantCulture), 1);

    private static bool HasKeyword(Layout type, ValueRule rule) => !type.IsBytes && !type.IsFlags && rule is not
    {
        Minimum: null, Maximum: null, MinLength: null, MaxLength: null, Pattern: null, Format: null, Allowed: null, Denied: null,
    };

    private static void Apply(OpenApiSchema schema, Layout type, ValueRule rule)
    {
        if (rule.Minimum is var (minimum, excludesMinimum))
        {
            schema.Minimum = excludesMinimum ? null : minimum;
            schema.ExclusiveMinimum = excludesMinimum ? minimum : null;
        }

        if (rule.Maximum is var (maximum, excludesMaximum))
        {
            schema.Maximum = excludesMaximum ? null : maximum;
            schema.ExclusiveMaximum = excludesMaximum ? maximum : null;
        }

        schema.Pattern = rule.Pattern ?? schema.Pattern;
        schema.Format = rule.Format ?? schema.Format;
        schema.Enum = rule.Allowed is { } allowed ? Values(schema, allowed) : schema.Enum;
        schema.Not = rule.Denied is [_, ..] denied ? new OpenApiSchema { Enum = Values(schema, denied) } : schema.Not;
        if (type.Form != LayoutForm.Collection)
        {
            schema.MinLength = rule.MinLength ?? schema.MinLength;
            schema.MaxLength = rule.MaxLength ?? schema.MaxLength;
        }
        else if (schema.Type == JsonSchemaType.Array)
        {
            schema.MinItems = rule.MinLength ?? schema.MinItems;
            schema.MaxItems = rule.MaxLength ?? schema.MaxItems;
        }
        else
        {
            schema.MinProperties = rule.MinLength ?? schema.MinProperties;
            schema.MaxProperties = rule.MaxLength ?? schema.MaxProperties;
        }
    }

    private static List<JsonNode> Values(OpenApiSchema schema, string[] texts) =>
        [.. texts.Select(text => schema.Type == JsonSchemaType.String || text is "NaN" or "Infinity" or "-Infinity" ? text : JsonNode.Parse(text)!)];
}

using System.Text.Json.Nodes;
using Dike.Json;
using Microsoft.OpenApi;

namespace Dike.OpenApi;

/// <summary>Makes the schemas that need no metadata.</summary>
internal static class Schemas
{
    public static OpenApiSchema Text(string? format = null) => new() { Type = JsonSchemaType.String, Format = format };

    public static OpenApiSchema Choice(params IEnumerable<string> names) =>
        new() { Type = JsonSchemaType.String, Enum = [.. names.Select(name => (JsonNode)name)] };

    public static OpenApiSchema ListOf(IOpenApiSchema item) => new() { Type = JsonSchemaType.Array, Items = item };

    public static OpenApiSchema ObjectOf(params (string Name, IOpenApiSchema Schema)[] required) => new()
    {
        Type = JsonSchemaType.Object,
        Properties = required.ToDictionary(),
        Required = required.Select(one => one.Name).ToHashSet(),
    };

    public static IOpenApiSchema OrNull(IOpenApiSchema schema)
    {
        // A schema without a type takes any value.
        if (schema is OpenApiSchema { Type: null, Enum: null, AnyOf: null, OneOf: null })
        {
            return schema;
        }

        if (schema is not OpenApiSchema { Enum: null, AnyOf: null } inline)
        {
            return new OpenApiSchema { OneOf = [schema, new OpenApiSchema { Type = JsonSchemaType.Null }] };
        }

        inline.Type |= JsonSchemaType.Null;
        return inline;
    }

    public static OpenApiSchema Scalar(string scalar) => scalar switch
    {
        "JsonElement" or "Object" or "JsonDocument" or "JsonNode" or "JsonObject" or "JsonArray" or "JsonValue" => new(),
        "Boolean" => new() { Type = JsonSchemaType.Boolean },
        "Guid" => Text("uuid"),
        "Uri" => Text("uri-reference"),
        "DateTime" or "DateTimeOffset" => Text("date-time"),
        "DateOnly" => Text("date"),
        "TimeSpan" or "TimeOnly" => new() { Type = JsonSchemaType.String, Examples = ["01:30:00"] },
        "Decimal" => new() { Type = JsonSchemaType.String, Format = "decimal", Examples = ["1.50"] },
        _ when WebJson.IsWide(scalar) => new() { Type = JsonSchemaType.String, Pattern = "^-?[0-9]+$", Examples = ["1"] },
        _ when WebJson.IsReal(scalar) => new() { Type = JsonSchemaType.Number, Format = scalar == "Double" ? "double" : "float" },
        _ when WebJson.IsNumber(scalar) => new()
        {
            Type = JsonSchemaType.Integer,
            Format = scalar == "UInt32" ? "int64" : "int32",
            Minimum = JsonScalars.IsUnsigned(scalar) ? "0" : null,
        },
        _ => Text(),
    };

    /// <summary>A result can also hold what an argument cannot: a number that is not finite, and a time without a kind.</summary>
    public static OpenApiSchema ScalarOfResult(string scalar)
    {
        OpenApiSchema schema = Scalar(scalar);
        if (WebJson.IsReal(scalar))
        {
            schema.Type |= JsonSchemaType.String;
            schema.Pattern = "^(NaN|-?Infinity)$";
        }
        else if (scalar == "DateTime")
        {
            schema.Format = null;
            schema.AnyOf = [Text("date-time"), new OpenApiSchema { Type = JsonSchemaType.String, Pattern = "^[0-9-]{10}T[0-9:.]+$" }];
        }

        return schema;
    }

    public static Dictionary<string, OpenApiMediaType> Content(string type, IOpenApiSchema schema) => new() { [type] = new() { Schema = schema } };
}

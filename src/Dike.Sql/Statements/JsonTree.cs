using System.Text.Json;
using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>Reads the trees that DuckDB makes of a statement.</summary>
internal static class JsonTree
{
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = int.MaxValue };

    /// <summary>As it is written. Nothing is bound or run, and only statements of the type SELECT have one.</summary>
    public static JsonElement SyntaxOf(Database database, string text) => Ask(database, $"json_serialize_sql({SqlText.Literal(text)})");

    /// <summary>With the types of all expressions, and the casts between them.</summary>
    public static JsonElement PlanOf(Database database, string text) =>
        Ask(database, $"json_serialize_plan({SqlText.Literal(text)}, optimize := false)");

    /// <summary>All objects in the tree, at any depth.</summary>
    public static IEnumerable<JsonElement> Objects(this JsonElement tree)
    {
        var pending = new Stack<JsonElement>([tree]);
        while (pending.TryPop(out JsonElement next))
        {
            if (next.ValueKind == JsonValueKind.Object)
            {
                yield return next;
            }

            IEnumerable<JsonElement> parts = next.ValueKind == JsonValueKind.Object ? next.EnumerateObject().Select(one => one.Value) : next.Items();
            foreach (JsonElement part in parts)
            {
                pending.Push(part);
            }
        }
    }

    /// <summary>Undefined if the path is missing.</summary>
    public static JsonElement At(this JsonElement node, params string[] path) => path.Aggregate(
        node, (parent, name) => parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement child) ? child : default);

    /// <summary>Empty if the path is missing or null.</summary>
    public static string Text(this JsonElement node, params string[] path) => node.At(path).ToString();

    /// <summary>Empty unless it is an array.</summary>
    public static JsonElement[] Items(this JsonElement node) => node.ValueKind == JsonValueKind.Array ? [.. node.EnumerateArray()] : [];

    public static bool IsCast(this JsonElement node) => node.Text("expression_class") == "BOUND_CAST";

    public static bool IsConstant(this JsonElement node) => node.Text("expression_class") == "BOUND_CONSTANT";

    /// <summary>The type of an expression in a plan.</summary>
    public static JsonElement TypeOf(this JsonElement node) => node.IsConstant() ? node.At("value", "type") : node.At("return_type");

    /// <summary>Only of the type DECIMAL.</summary>
    public static DecimalType Digits(this JsonElement type) =>
        new(type.At("type_info", "width").GetInt32(), type.At("type_info", "scale").GetInt32());

    private static JsonElement Ask(Database database, string call) => JsonElement.Parse(database.ReadTexts($"select {call}")[0], Deep);
}

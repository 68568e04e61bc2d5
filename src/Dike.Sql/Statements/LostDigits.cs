using System.Text.Json;
using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>Finds the places in a plan where DuckDB would round a number, and where no cast of the tool's own can notice that.</summary>
/// <param name="written">The positions of the casts that the user has written.</param>
internal sealed class LostDigits(HashSet<string> written)
{
    public string? FindFault(JsonElement node) => InFunction(node) ?? InQuotes(node) ?? InComparison(node) ?? InDefault(node);

    private static JsonElement ItemOf(JsonElement type) => type.Text("id") is "LIST" or "ARRAY" ? ItemOf(type.At("type_info", "child_type")) : type;

    /// <summary>Null unless the type, or that of its items, is an exact number.</summary>
    private static int? PlacesOf(JsonElement type) => ItemOf(type).Text("id") switch
    {
        "DECIMAL" => ItemOf(type).Digits().Scale,
        "INTEGER" or "UINTEGER" => 0,
        string id when id.EndsWith("INT", StringComparison.Ordinal) && ItemOf(type).Text("type_info", "alias") == "" => 0,
        _ => null,
    };

    /// <summary>A hidden cast takes the position of its operand.</summary>
    private bool IsHidden(JsonElement node) =>
        node.IsCast() && (!written.Contains(node.Text("query_location")) || node.Text("query_location") == node.Text("child", "query_location"));

    /// <summary>The kind of an operand, or of its items, before a hidden cast.</summary>
    private string KindOf(JsonElement operand) => ItemOf((IsHidden(operand) ? operand.At("child") : operand).TypeOf()).Text("id");

    private string? InFunction(JsonElement node)
    {
        string[] kinds = Array.ConvertAll(node.At("children").Items(), KindOf);
        string ofList = node.Text("function_data", "bind_data", "aggr_expr", "name");
        string result = node.Text("return_type", "id");
        bool takesDecimals = kinds is ["DECIMAL", ..];
        return (ofList == "" ? node.Text("name") : ofList) switch
        {
            "//" or "divide" when result is "DOUBLE" or "FLOAT" => "// divides only integers. For the whole part of a quotient, write trunc(a / b).",
            "+" or "-" or "*" or "/" or "%" when result == "DOUBLE" && kinds.Contains("DECIMAL") && kinds.Contains("VARCHAR") =>
                "A decimal meets a string, and would become a double. Write the number without quotes.",
            "avg" or "mean" when takesDecimals && ofList != "" =>
                "The average of a list of decimals would be a double. Write list_sum(x) / nullif(list_count(x), 0).",
            "product" when takesDecimals => "This product of decimals would be a double. Multiply them with *, or cast them to double.",
            "median" or "quantile_cont" or "mad" when takesDecimals =>
                "A value between two decimals would lose places. Use median(x) over rows, or quantile_disc, or cast the decimals to double.",
            _ => null,
        };
    }

    private string? InQuotes(JsonElement cast)
    {
        if (!IsHidden(cast) || !cast.At("child").IsConstant() || KindOf(cast) != "VARCHAR" || PlacesOf(cast.TypeOf()) is not { } places)
        {
            return null;
        }

        string? number = Array.Find(cast.Text("child", "value", "value").Split('[', ',', ']'), one => DecimalText.Parse(one)?.Scale > places);
        return number is null ? null : $"'{number}' would be rounded to the type of the value that it meets. Write the number without quotes.";
    }

    private string? InComparison(JsonElement node)
    {
        JsonElement[] members = node.Text("type") is "COMPARE_IN" or "COMPARE_NOT_IN" ? node.At("children").Items() : [];
        JsonElement[] operands = [node.At("left"), node.At("right"), .. members];
        return operands.Any(one => IsHidden(one) && !one.At("child").IsConstant() && KindOf(one) == "VARCHAR" && PlacesOf(one.TypeOf()) is not null)
            ? "A string or JSON is compared with a number, and would be rounded to its type. Cast it, as in (data ->> 'Amount')::numeric."
            : null;
    }

    private string? InDefault(JsonElement window)
    {
        JsonElement cast = window.At("default_expr");
        return IsHidden(cast) && PlacesOf(cast.TypeOf()) is { } places && (PlacesOf(cast.At("child").TypeOf()) > places || KindOf(cast) == "DOUBLE")
            ? "The default of lag or lead would be rounded to the type of its first argument. Cast both to one type."
            : null;
    }
}

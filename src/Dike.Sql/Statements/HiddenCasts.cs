using System.Text.Json;
using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>Judges the casts that DuckDB has added to a statement, because some would change an answer without an error.</summary>
internal static class HiddenCasts
{
    /// <summary>Returns the casts between decimals that drop places, and that the user has not written.</summary>
    /// <exception cref="SqlException">Another cast would give a wrong answer.</exception>
    public static HashSet<(DecimalType From, DecimalType To)> Check(Database database, string text)
    {
        JsonElement plan = JsonTree.PlanOf(database, text);
        if (plan.Text("error_message") is { Length: > 0 } error)
        {
            throw new SqlException($"DuckDB cannot show how it would run this statement, so its casts cannot be checked: {error}");
        }

        JsonElement[] nodes = [.. plan.Objects()];
        JsonElement[] own = [.. JsonTree.SyntaxOf(database, text).Objects().Where(node => node.Text("class") == "CAST")];
        IEnumerable<(string, string)> written = own.Select(cast => (cast.Text("query_location"), cast.Text("cast_type")));
        var numbers = new LostDigits([.. own.Select(cast => cast.Text("query_location"))]);

        // A quotient is rounded anyway, and to fewer places than its operands.
        IEnumerable<(string, string)> divided = nodes.Where(node => node.Text("name") == "/").SelectMany(node => node.At("children").Items())
            .Select(operand => (operand.Text("query_location"), operand.Text("return_type")));
        HashSet<(string, string)> meant = [.. written, .. divided];
        JsonElement[] casts = [.. nodes.Where(node => node.IsCast() && !meant.Contains((node.Text("query_location"), node.Text("return_type"))))];
        IEnumerable<string?> faults = nodes.Select(FindFault).Concat(casts.Select(FindFaultOfCast)).Concat(nodes.Select(numbers.FindFault));
        if (faults.FirstOrDefault(fault => fault is not null) is { } found)
        {
            throw new SqlException(found);
        }

        return [.. casts.SelectMany(cast => Narrowings(cast.At("child").TypeOf(), cast.TypeOf()))];
    }

    /// <summary>Empty unless it is the type of an enum or a <c>Version</c>.</summary>
    private static string NameOf(JsonElement type) => type.Text("id") is "ENUM" or "HUGEINT" ? type.Text("type_info", "alias") : "";

    private static string? FindFaultOfCast(JsonElement cast)
    {
        JsonElement source = cast.At("child").TypeOf();
        bool isString = source.Text("id") is "VARCHAR" or "NULL" && source.Text("type_info", "alias") == "";
        if (NameOf(cast.TypeOf()) is { Length: > 0 } name && !isString)
        {
            return $"A value of {name} meets one of another type. Write its name in quotes, or cast both to varchar or to bigint.";
        }

        if (source.Text("id") is "LIST" or "ARRAY" or "MAP" or "STRUCT" && Leaves(source, cast.TypeOf()).Any(BecomesText))
        {
            return "A list or struct of numbers or times meets one of strings, and would be compared as text. "
                + "Write the values without quotes, or cast both sides to one type.";
        }

        bool isRounded = cast.TypeOf().Text("id") == "FLOAT" && source.Text("id") == "DECIMAL" && !cast.At("child").IsConstant();
        return isRounded ? "A decimal meets a float, and would keep only 7 digits. Cast the float to decimal(28, 9) or to double." : null;
    }

    private static string? FindFault(JsonElement node)
    {
        if (node.Text("name") == "%" && node.Text("return_type", "id") == "DOUBLE"
            && node.At("children").Items().All(operand => operand.IsCast() && operand.At("child").TypeOf().Text("id") == "DECIMAL"))
        {
            return "The two sides of % need more than 38 digits together, and would become doubles. Cast both to one decimal type.";
        }

        // A pivot compares its values as strings.
        JsonElement type = node.At("left", "child").TypeOf();
        if (node.Text("type") == "COMPARE_NOT_DISTINCT_FROM" && type.Text("id") == "ENUM" && node.At("right", "child").IsConstant())
        {
            string value = node.Text("right", "child", "value", "value");
            string[] names = Array.ConvertAll(type.At("type_info", "values").Items(), name => name.ToString());
            return value == "" || names.Contains(value) ? null : $"'{value}' is no value of {NameOf(type)}, which has {string.Join(", ", names)}.";
        }

        return null;
    }

    /// <summary>One value has many spellings, such as 1.1 and 1.10. An enum has only its name.</summary>
    private static bool BecomesText((JsonElement From, JsonElement To) leaf) =>
        leaf.To.Text("id") == "VARCHAR" && leaf.From.Text("id") is not ("VARCHAR" or "ENUM" or "NULL");

    private static IEnumerable<(DecimalType From, DecimalType To)> Narrowings(JsonElement source, JsonElement target) =>
        from leaf in Leaves(source, target)
        where leaf.From.Text("id") == "DECIMAL" && leaf.To.Text("id") == "DECIMAL" && leaf.From.Digits().Scale > leaf.To.Digits().Scale
        select (leaf.From.Digits(), leaf.To.Digits());

    /// <summary>The types that a cast pairs inside lists, maps and structs, whose fields are cast by name if they have names.</summary>
    private static IEnumerable<(JsonElement From, JsonElement To)> Leaves(JsonElement source, JsonElement target)
    {
        (JsonElement was, JsonElement now) = (source.At("type_info"), target.At("type_info"));
        if (was.At("child_type").ValueKind == JsonValueKind.Object)
        {
            return Leaves(was.At("child_type"), now.At("child_type"));
        }

        JsonElement[] targets = now.At("child_types").Items();
        return was.At("child_types").Items() is not [_, ..] sources
            ? [(source, target)]
            : sources.Index().SelectMany(field => TargetsOf(field.Index, field.Item.Text("first"), targets)
                .SelectMany(after => Leaves(field.Item.At("second"), after.At("second"))));
    }

    private static IEnumerable<JsonElement> TargetsOf(int place, string name, JsonElement[] fields)
    {
        JsonElement[] named = Array.FindAll(fields, field => name != "" && field.Text("first").Equals(name, StringComparison.OrdinalIgnoreCase));
        return named.Length > 0 ? named : fields.Skip(place).Take(1);
    }
}

using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>Gives a cast to <c>numeric</c> or <c>decimal</c> without digits a type that keeps its operand. DuckDB would take three places.</summary>
internal static partial class BareDecimals
{
    private static readonly DecimalType Usual = new(28, 9);

    /// <summary>Shows which cast a word belongs to.</summary>
    private static readonly DecimalType Marker = new(37, 37);

    /// <exception cref="SqlException">No type can be chosen.</exception>
    public static string Rewrite(Database database, string text)
    {
        Match[] tokens = [.. SqlTokens.Of(text)];
        Match[] words =
        [
            .. tokens.Where((token, index) => token.Value.Trim('"').ToUpperInvariant() is "NUMERIC" or "DECIMAL" or "DEC"
                && tokens.ElementAtOrDefault(index + 1)?.Value != "(" && FindMarked(database, Spell(text, [token], [Marker])) is not null),
        ];
        if (words is [])
        {
            return text;
        }

        database.Arithmetic.AddTextCasts();
        JsonElement[] casts = Array.ConvertAll(
            words, word => FindMarked(database, Spell(text, words, Array.ConvertAll(words, one => one == word ? Marker : Usual)))!.Value);
        if (casts.Any(cast => cast.Text("cast_type", "id") != "DECIMAL"))
        {
            throw new SqlException("Inside a list, a map or a struct, a decimal needs its digits, as in decimal(28, 9)[].");
        }

        // One cast can be in the operand of another, so each pass settles one more level.
        DecimalType[] types = Array.ConvertAll(casts, cast => OfLiteral(cast) ?? Usual);
        for (int pass = 0; pass <= 2 * words.Length; pass++)
        {
            string edited = Spell(text, words, types);
            DecimalType[] next = Choose(JsonTree.PlanOf(database, edited), casts, types);
            if (next.SequenceEqual(types))
            {
                return edited;
            }

            types = next;
        }

        throw new SqlException("Give the casts to decimal their digits, as in decimal(28, 9).");
    }

    /// <summary>All types have one length, so that the casts keep their positions.</summary>
    private static string Spell(string text, Match[] words, DecimalType[] types)
    {
        var edited = new StringBuilder(text);
        for (int index = words.Length - 1; index >= 0; index--)
        {
            edited.Remove(words[index].Index, words[index].Length).Insert(words[index].Index, $" {types[index],-14}");
        }

        return edited.ToString();
    }

    private static JsonElement? FindMarked(Database database, string text) => JsonTree.SyntaxOf(database, text).Objects()
        .Where(node => node.At("cast_type").Objects().Any(type => Is(type, Marker))).Cast<JsonElement?>().FirstOrDefault();

    private static bool Is(JsonElement type, DecimalType digits) => type.Text("id") == "DECIMAL" && type.Digits() == digits;

    /// <summary>A plan lacks a cast that changes nothing, and has a repeated expression only once, as with <c>group by</c>.</summary>
    private static DecimalType[] Choose(JsonElement plan, JsonElement[] casts, DecimalType[] types)
    {
        ILookup<string, JsonElement> bound = plan.Objects().Where(node => node.IsCast()).ToLookup(node => node.Text("query_location"));
        string[] operands = Array.ConvertAll(casts, cast => Position().Replace(cast.Text("child"), ""));
        DecimalType?[] found =
        [
            .. casts.Select((cast, index) => OfLiteral(cast) ?? bound[cast.Text("query_location")].Where(node => Is(node.TypeOf(), types[index]))
                .Select(node => (DecimalType?)OfOperand(node.At("child").TypeOf(), cast)).LastOrDefault()),
        ];
        return [.. types.Select((type, index) => found[index] ?? OfTwin(index) ?? type)];

        DecimalType? OfTwin(int index) =>
            found.Where((type, other) => type is not null && operands[other] == operands[index] && types[other] == types[index]).FirstOrDefault();
    }

    private static DecimalType? OfLiteral(JsonElement cast)
    {
        JsonElement value = cast.At("child", "value");
        if (value.Text("type", "id") != "VARCHAR")
        {
            return value.Text("type", "id") == "" ? null : OfOperand(value.At("type"), cast);
        }

        if (DecimalText.Parse(value.Text("value")) is not { } number)
        {
            return Usual;
        }

        return number.Width <= DecimalType.MaxWidth
            ? new DecimalType(Math.Max(number.Width, Usual.Width), number.Scale)
            : throw new SqlException($"'{value.Text("value")}' has more than the 38 digits of a decimal.");
    }

    private static DecimalType OfOperand(JsonElement type, JsonElement cast) => type.Text("id") switch
    {
        "DECIMAL" => type.Digits(),
        "VARCHAR" or "DOUBLE" or "FLOAT" => cast.At("try_cast").GetBoolean() ? Arithmetic.TriedText : Arithmetic.Text,
        "HUGEINT" or "UHUGEINT" or "BIGNUM" => new(DecimalType.MaxWidth, 0),
        _ => new(20, 0),
    };

    [GeneratedRegex(@"""query_location"":\d+")]
    private static partial Regex Position();
}

using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>Rewrites the aggregates that would lose digits of decimals. Each method takes a statement that binds.</summary>
/// <remarks>Edits go from the last call to the first, so that each leaves the earlier calls where they are.</remarks>
internal static class Aggregates
{
    /// <summary>Writes a sum divided by a count, as DuckDB's average is a double. An average of times stays, because they have no sum.</summary>
    public static string RewriteAverages(Database database, string text)
    {
        for (int before = text.Length; FindLast(text, before, "avg", "mean") is var (start, arguments, _, end); before = start)
        {
            string edited = $"{text[..start]}(sum{text[arguments..end]} / count{text[arguments..end]}){text[end..]}";
            text = Binds(database, edited) ? edited : text;
        }

        return text;
    }

    /// <summary>Writes half the sum of the two middle values, as DuckDB's median has no place for a half.</summary>
    public static string RewriteMedians(Database database, string text)
    {
        for (int before = text.Length; FindLast(text, before, "median") is var (start, arguments, bracket, end); before = start)
        {
            (string call, string rest) = ($"quantile_disc{text[arguments..bracket]}", text[bracket..end]);
            string edited = $"{text[..start]}(({call}, 0.5{rest} + {call}, -0.5{rest}) * 0.5){text[end..]}";

            // A plan has no position for an aggregate, so a quantile that the statement lacks stands in to show the type.
            string probe = $"{text[..start]}{call}, 0.4321{text[bracket..]}";
            text = CountProbes(probe) > CountProbes(text) && Binds(database, edited) ? edited : text;
        }

        return text;

        int CountProbes(string some) => JsonTree.PlanOf(database, some).Objects()
            .Count(node => node.Text("name") == "quantile_disc" && node.Text("return_type", "id") == "DECIMAL");
    }

    /// <summary>Gives a sum the places of the values that it meets. It has all 38 digits, so DuckDB would cut those values instead.</summary>
    public static string WidenSums(Database database, string text)
    {
        if (FindLast(text, text.Length, "sum") is null || HiddenCasts.Check(database, text) is not { Count: > 0 } narrowings)
        {
            return text;
        }

        var wide = new DecimalType(DecimalType.MaxWidth, narrowings.Max(cast => cast.From.Scale));
        List<int> ends = [];
        for (int before = text.Length; FindLast(text, before, "sum") is var (start, _, _, end); before = start)
        {
            string location = FormattableString.Invariant($"{Encoding.UTF8.GetByteCount(text[..end])}");
            IEnumerable<JsonElement> sums = JsonTree.PlanOf(database, Widened([end])).Objects()
                .Where(node => node.IsCast() && node.Text("query_location") == location).Select(cast => cast.At("child").TypeOf());
            if (sums.Any(type => type.Text("id") == "DECIMAL" && type.Digits().Scale < wide.Scale))
            {
                ends.Add(end);
            }
        }

        if (!IsExact(ends))
        {
            return text;
        }

        // The other sums keep their room for whole digits.
        return Widened(ends.Aggregate(ends, (needed, end) => needed.FindAll(other => other != end) is var rest && IsExact(rest) ? rest : needed));

        string Widened(List<int> some) => some.OrderDescending().Aggregate(text, (edited, end) => edited.Insert(end, $"::{wide}"));

        bool IsExact(List<int> some) => Binds(database, Widened(some)) && HiddenCasts.Check(database, Widened(some)).Count == 0;
    }

    private static bool Binds(Database database, string text)
    {
        try
        {
            return database.Describe(text).Length > 0;
        }
        catch (SqlException)
        {
            return false;
        }
    }

    /// <summary>The offsets of a call's name, of its arguments, of their closing bracket, and of its end after any filter and window.</summary>
    private static (int Start, int Arguments, int Bracket, int End)? FindLast(string text, int before, params string[] names)
    {
        Match[] tokens = [.. SqlTokens.Of(text)];
        for (int name = tokens.Length - 1; name > 0; name--)
        {
            if (tokens[name].Index < before && names.Any(one => Is(name, one)) && Is(name + 1, "(") && !Is(name - 1, "."))
            {
                int last = Close(name + 1);
                int bracket = tokens[last].Index;
                last = Is(last + 1, "filter") && Is(last + 2, "(") ? Close(last + 2) : last;
                last = Is(last + 1, "over") && last + 2 < tokens.Length ? Close(last + 2) : last;
                return (tokens[name].Index, tokens[name + 1].Index, bracket, tokens[last].Index + tokens[last].Length);
            }
        }

        return null;

        bool Is(int index, string word) => index < tokens.Length && tokens[index].Value.Equals(word, StringComparison.OrdinalIgnoreCase);

        // The matching bracket, or the token itself if it opens none.
        int Close(int index)
        {
            for (int depth = Is(index, "(") ? 1 : 0; depth > 0 && index + 1 < tokens.Length;)
            {
                index++;
                depth += Is(index, "(") ? 1 : Is(index, ")") ? -1 : 0;
            }

            return index;
        }
    }
}

using System.Text.RegularExpressions;
using Dike.Sql.Engine;

namespace Dike.Sql.Statements;

/// <summary>Writes an average as a sum divided by a count. DuckDB's own average of decimals is a double.</summary>
internal static class Averages
{
    /// <summary>Takes a statement that binds. An average of times stays, because they have no sum.</summary>
    public static string Rewrite(Database database, string text)
    {
        // From the last to the first, so that each edit leaves the earlier calls where they are.
        for (int before = text.Length; FindLast(text, before) is var (start, arguments, end); before = start)
        {
            string edited = $"{text[..start]}(sum{text[arguments..end]} / count{text[arguments..end]}){text[end..]}";
            text = Binds(database, edited) ? edited : text;
        }

        return text;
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

    /// <summary>The offsets of a call's name, of its arguments, and of its end after any filter and window.</summary>
    private static (int Start, int Arguments, int End)? FindLast(string text, int before)
    {
        Match[] tokens = [.. SqlTokens.Of(text)];
        for (int name = tokens.Length - 1; name > 0; name--)
        {
            if (tokens[name].Index < before && (Is(name, "avg") || Is(name, "mean")) && Is(name + 1, "(") && !Is(name - 1, "."))
            {
                int last = Close(name + 1);
                last = Is(last + 1, "filter") && Is(last + 2, "(") ? Close(last + 2) : last;
                last = Is(last + 1, "over") && last + 2 < tokens.Length ? Close(last + 2) : last;
                return (tokens[name].Index, tokens[name + 1].Index, tokens[last].Index + tokens[last].Length);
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

using System.Text.RegularExpressions;

namespace Dike.Sql.Statements;

/// <summary>Collects lines, and cuts them into statements at each semicolon outside quotes and comments. It judges no statement.</summary>
internal sealed class StatementBuffer
{
    /// <summary>The beginning of the next statement.</summary>
    public string Rest { get; private set; } = "";

    /// <returns>The statements that the line ends.</returns>
    public List<string> Add(string line)
    {
        string text = $"{Rest}{line}\n";
        List<string> statements = [];
        int start = 0;
        foreach (Match end in line.Contains(';', StringComparison.Ordinal) ? SqlTokens.Of(text).Where(token => token.Value == ";") : [])
        {
            statements.Add(text[start..(end.Index + 1)].TrimStart());
            start = end.Index + 1;
        }

        Rest = text[start..].TrimStart();
        return statements;
    }

    public void Clear() => Rest = "";
}

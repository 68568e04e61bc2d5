using System.Text;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>Cuts a JSON array, or indented objects that follow each other, into the texts of its objects. It holds only one at a time.</summary>
internal sealed class JsonItems(TextReader reader, RowLimits limits, ImportFaults faults)
{
    private long _line = 1;

    /// <summary>Ends at the first fault outside an object.</summary>
    public IEnumerable<(long Line, string Text)> Read()
    {
        int next = Skip();
        bool isArray = next == '[';
        next = isArray ? Skip() : next;
        while (next == '{')
        {
            long line = _line;
            if (ReadObject(line) is not { } text)
            {
                yield break;
            }

            yield return (line, text);
            next = Skip();
            next = next == ',' ? Skip() : next;
        }

        if (isArray && next < 0)
        {
            faults.Add(_line, null, "the array does not end with ']'. The file may be cut off.");
        }
        else if (isArray ? next != ']' || Skip() >= 0 : next >= 0)
        {
            faults.Add(_line, null, "expected a JSON object for each row, and nothing after their array.");
        }
    }

    private string? ReadObject(long line)
    {
        var text = new StringBuilder("{");
        bool isInString = false;
        bool isEscaped = false;
        for (int depth = 1; depth > 0;)
        {
            int next = Take();
            if (next < 0 || text.Length >= limits.Characters)
            {
                faults.Add(line, null, next < 0
                    ? "the object does not end. A quote or brace is missing, or the file is cut off."
                    : Invariant($"the row has more than {limits.Characters:N0} characters, which is the limit."));
                return null;
            }

            text.Append((char)next);
            isInString ^= next == '"' && !isEscaped;
            isEscaped = isInString && next == '\\' && !isEscaped;
            depth += isInString ? 0 : next switch { '{' => 1, '}' => -1, _ => 0 };
        }

        return text.ToString();
    }

    /// <summary>The next character that is not white space, or -1.</summary>
    private int Skip()
    {
        int next = Take();
        while (next >= 0 && char.IsWhiteSpace((char)next))
        {
            next = Take();
        }

        return next;
    }

    private int Take()
    {
        int next = reader.Read();
        if (next == '\n' || (next == '\r' && reader.Peek() != '\n'))
        {
            _line++;
        }

        return next;
    }
}

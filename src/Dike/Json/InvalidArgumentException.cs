using System.Text.Json;

namespace Dike.Json;

/// <summary>A value does not fit its parameter. The message names the place, such as <c>order.Lines[2].Price</c>.</summary>
internal sealed class InvalidArgumentException(string path, Exception cause)
    : Exception($"Argument {path}: {(cause is JsonException json ? Describe(json) : cause.Message)}", cause)
{
    public string Place => path;

    /// <summary>The parser's messages advise the programmer who called it, and count from 0.</summary>
    private static string Describe(JsonException error)
    {
        string fault = error.Message.Split(" LineNumber:")[0];
        fault = fault.Contains("trailing comma", StringComparison.Ordinal) ? "Remove the comma before the closing bracket."
            : fault.Contains("isFinalBlock", StringComparison.Ordinal) ? "The value is empty."
            : fault.Contains("depth to be zero", StringComparison.Ordinal) ? "A closing bracket is missing."
            : fault;
        return $"expected JSON. {fault}{(error.LineNumber is { } line ? $" See line {line + 1}, byte {error.BytePositionInLine + 1}." : "")}";
    }
}

using System.Text.Json;

namespace Dike.Json;

/// <summary>A value does not fit its parameter. The message names the place, such as <c>order.Lines[2].Price</c>.</summary>
internal sealed class InvalidArgumentException(string path, Exception cause)
    : Exception($"Argument {path}: {(cause is JsonException ? "expected JSON. " : "")}{cause.Message}", cause)
{
    public string Place => path;
}

using System.Text.Encodings.Web;
using System.Text.Json;

namespace Dike.Testing.Tool;

/// <summary>The format of <c>--json</c>.</summary>
internal static class SimulatorJson
{
    /// <summary>Plus signs and quotes are not escaped, so that a plan's line can be copied from a report.</summary>
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
}

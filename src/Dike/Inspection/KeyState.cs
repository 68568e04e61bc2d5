using System.Text.Encodings.Web;
using System.Text.Json;
using Dike.Compatibility;
using Dike.Json;
using Dike.Migration;
using Dike.Wire;

namespace Dike.Inspection;

/// <summary>A key's state as indented JSON, made from the first <paramref name="ShownBytes"/> of its <paramref name="Bytes"/>.</summary>
internal sealed record KeyState(string Json, int Bytes, int ShownBytes)
{
    // An entry of a dictionary can take two levels, and a JsonElement has levels of its own.
    public static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = (2 * WireType.MaxDepth) + 128,
    };

    /// <summary>Reads the answer to <see cref="ScanKind.InspectState"/>.</summary>
    public static KeyState Read(ReadOnlySpan<byte> answer, string machine)
    {
        var reader = new WireReader(answer);
        var schema = MachineSchema.Parse(reader.String(int.MaxValue), machine);
        int bytes = reader.Int32();
        ReadOnlySpan<byte> shown = reader.Span();
        Layout layout = new LayoutReader(schema, schema).State();
        ReadOnlySpan<byte> members = shown.IsEmpty ? [] : shown[1..];
        string json = JsonRenderer.Render(layout, members, isCut: shown.Length < bytes)!.ToJsonString(Readable);
        return new KeyState(PlainText.Escape(json, keepsLayout: true), bytes, shown.Length);
    }
}

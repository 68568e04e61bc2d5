using System.Text.RegularExpressions;
using Dike.Backup;
using Dike.Cli.Export;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Json;
using Dike.Migration;

namespace Dike.Sql.Tables;

/// <summary>Describes the timers' commands and the events of one build.</summary>
internal sealed partial class StoredCalls(MachineSchema schema)
{
    private readonly Dictionary<uint, (string Name, Layout Values)> _known = [];

    /// <summary>The types of all events, or of the arguments of all methods.</summary>
    public static IEnumerable<Layout> TypesOf(BackupManifest manifest, bool ofEvents) =>
        from writer in manifest.Writers()
        from line in writer.Schema.Sheet.Methods
        where SchemaNote.IsEvent(line.Name) == ofEvents
        select new LayoutReader(writer.Schema, writer.Schema).Arguments(line);

    /// <summary>The name of a command or of an event's type, and its arguments or the event as JSON, with the names that C# has.</summary>
    public (string Name, string Json) Describe(uint tag, ReadOnlySpan<byte> bytes)
    {
        if (!_known.TryGetValue(tag, out (string Name, Layout Values) call))
        {
            _known[tag] = call = Find(tag);
        }

        string json = JsonRenderer.Render(call.Values, bytes)?.ToJsonString(RowWriter.Compact) ?? "null";

        // DuckDB reads a number in JSON as a double, and a string exactly.
        return (call.Name, StringOrLongNumber().Replace(json, match => match.Value[0] == '"' ? match.Value : $"\"{match.Value}\""));
    }

    [GeneratedRegex(@"""(?>[^""\\]+|\\.)*""|(?<![\d.])-?(?=[\d.]{17})\d+\.\d+(?![\dEe])")]
    private static partial Regex StringOrLongNumber();

    private (string Name, Layout Values) Find(uint tag)
    {
        if (schema.Sheet.Methods.FirstOrDefault(method => PublishedCalls.ContractOf(method).Tag == tag) is not { } line)
        {
            return (FormattableString.Invariant($"{tag:x8}"), new Layout(LayoutForm.Opaque, "", ""));
        }

        Layout arguments = new LayoutReader(schema, schema).Arguments(line);
        return SchemaNote.IsEvent(line.Name) ? (line.Name[EventContract.Prefix.Length..], arguments.Members[0].Layout) : (line.Name, arguments);
    }
}

using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>Cuts from a schema what one method needs, so that it can travel with a call.</summary>
internal static class SchemaExcerpt
{
    public static string Of(string method, MachineSchema schema)
    {
        string machine = schema.Sheet.Machine;
        SchemaNote[] notes = [.. SchemaNote.AllIn(schema.Text, machine)];
        List<ContractLine> types = [.. schema.Sheet.Lines.Where(line => line.Kind == LineKind.Type)];
        string text = $"{schema.Sheet.Find(LineKind.Command, method)}\n{NotesOf(note => note.Place.Split('(')[0] == method || note.Place == "")}";
        while (types.Find(type => text.Contains(type.Name.Replace("+}", "}", StringComparison.Ordinal), StringComparison.Ordinal)) is { } reached)
        {
            types.Remove(reached);
            text += string.Concat(schema.Sheet.Lines.Where(line => line.Owner == reached.Name).Prepend(reached).Select(line => $"{line}\n"))
                + NotesOf(note => note.Place.StartsWith(reached.Name, StringComparison.Ordinal));
        }

        return text;

        string NotesOf(Func<SchemaNote, bool> isWanted) => string.Concat(notes.Where(isWanted).Select(note => note.ToLine(machine)));
    }
}

using Dike.Compatibility;

namespace Dike.Node.Replicated;

/// <summary>What a handshake tells peers of a build's indexes.</summary>
internal static class IndexNotes
{
    /// <summary>Their definitions, and the initial values of the members on their paths.</summary>
    public static string Of(MachineType type)
    {
        MachineContract contract = type.Contract;

        // A peer could not make the entries of the index of workflows from a definition, because its values are no members.
        IndexDefinition[] indexes = Array.FindAll(contract.Indexes, index => index != WorkflowIndex.Definition);
        if (indexes.Length == 0)
        {
            return "";
        }

        // Only a node can export a new machine, so the schema for peers lacks those initial values.
        string[] names = [.. indexes.SelectMany(index => index.Members).SelectMany(member => member.Name.Split('.'))];
        IEnumerable<SchemaNote> initial = SchemaNote.AllIn(type.Schema.Text, contract.Name).Where(note => note.Kind == SchemaNote.Initial
            && names.Contains(note.Place.Split('.')[^1]) && !contract.Schema.Notes(SchemaNote.Initial, note.Place).Any());
        IEnumerable<SchemaNote> declared = indexes.Select(index => new SchemaNote(SchemaNote.Index, index.Name, index.Text));
        return string.Concat(declared.Concat(initial).Select(note => note.ToLine(contract.Name)));
    }
}

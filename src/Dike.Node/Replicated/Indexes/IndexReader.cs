using System.Buffers;
using System.IO.Hashing;
using System.Text;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Node.Replicated;

/// <summary>Makes the entries of one index from the exported bytes of a state, without importing it. Immutable.</summary>
internal sealed class IndexReader
{
    /// <summary>Part of the id of a collection's index, because its entries on disk have <see cref="ItemDetails"/>.</summary>
    private const string ItemFormat = "\nitems 2";

    private readonly IndexPath[] _paths;

    /// <param name="definition">The index.</param>
    /// <param name="schema">This build.</param>
    /// <param name="peer">The build that declares the index, unless this one does.</param>
    public IndexReader(IndexDefinition definition, MachineSchema schema, MachineSchema? peer = null)
    {
        Definition = definition;
        IsOfPeer = peer is not null;
        _paths = Array.ConvertAll(definition.Members, member => new IndexPath(member, schema, peer ?? schema));
        string plan = string.Join('\n', _paths.Zip(definition.Members, Describe)) + (definition.Collection < 0 ? "" : ItemFormat);
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{definition.Name}\n{plan}"));
    }

    /// <summary>Null unless it is the index of workflows, whose values are no members.</summary>
    public WorkflowEntries? Workflows { get; init; }

    public IndexDefinition Definition { get; }

    /// <summary>That of the member which has a value for each item, or null.</summary>
    public IndexPath? ItemPath => Definition.Collection < 0 ? null : _paths[Definition.Collection];

    /// <summary>Whether it is kept only while a peer runs another build. No snapshot saves such an index.</summary>
    public bool IsOfPeer { get; }

    /// <summary>Builds with the same id make the same entry of the same bytes, so one can use the index that another has saved.</summary>
    public ulong Id { get; }

    /// <summary>
    /// For an index without a collection. Empty for a key that has no packed state. Valid until <paramref name="output"/> is used again.
    /// </summary>
    /// <remarks>With <paramref name="sizes"/>, the state leaves out the items of the collections that are counted there.</remarks>
    public ReadOnlySpan<byte> EntryOf(string key, ReadOnlySpan<byte> state, ArrayBufferWriter<byte> output, Dictionary<string, int>? sizes = null)
    {
        output.ResetWrittenCount();
        if (state.IsEmpty)
        {
            return [];
        }

        if (Workflows is not null)
        {
            return Workflows.EntryOf(key, state, output);
        }

        try
        {
            Write(0, _paths.Length, state, sizes, output);
        }
        catch (MigrationException)
        {
            // An index is not replicated, so it must not fail a command. Look-ups fail while this entry exists.
            output.ResetWrittenCount();
            output.Write([IndexEncoding.Unreadable]);
        }

        IndexEncoding.WriteKey(output, key);
        return output.WrittenSpan;
    }

    /// <summary>For the index of a collection: one for each distinct item. None for a key that has no packed state.</summary>
    /// <remarks>With <paramref name="sizes"/>, the state leaves out the items of the collections that are counted there.</remarks>
    public KeyEntries EntriesOf(string key, ReadOnlySpan<byte> state, Dictionary<string, int>? sizes = null)
    {
        if (state.IsEmpty)
        {
            return default;
        }

        int collection = Definition.Collection;
        var others = new ArrayBufferWriter<byte>();
        var items = new KeyEntries.Builder();
        try
        {
            Write(0, collection, state, sizes, others);
            int head = others.WrittenCount;
            Write(collection + 1, _paths.Length, state, sizes, others);
            _paths[collection].Visit(
                state[1..], (Items: items, Member: Definition.Members[collection]), static (stored, to) => to.Items.Add(to.Member, stored));
            return items.Build(others.WrittenSpan[..head], others.WrittenSpan[head..], key);
        }
        catch (MigrationException)
        {
            return KeyEntries.Builder.Unreadable(key);
        }
    }

    /// <summary>The value of a member that is no collection, in a readable state, as an entry and as the state has it.</summary>
    public (byte[] Encoded, byte[] Stored) ValueOf(int member, ReadOnlySpan<byte> state)
    {
        var stored = new ArrayBufferWriter<byte>();
        var encoded = new ArrayBufferWriter<byte>();
        _paths[member].Visit(state[1..], stored, static (value, output) => output.Write(value));
        IndexEncoding.WriteValue(encoded, Definition.Members[member], stored.WrittenSpan);
        return (encoded.WrittenSpan.ToArray(), stored.WrittenSpan.ToArray());
    }

    private static string Describe(IndexPath path, IndexMember member) =>
        string.Join('.', path.Steps.Select(Describe)) + (member.IgnoresCase ? IndexMember.Folded : "");

    private static string Describe(IndexStep step)
    {
        string before = step.Kind == IndexStepKind.Member
            ? Describe(step.Owner.Members[..step.Position], [])
            : Invariant($"{step.Kind} {step.Position} {Describe(step.Owner, [])}");
        return $"{before} {step.Type.Form} {IndexStep.WithoutNull(step.Type).Kind} {Convert.ToHexString(step.Absent ?? [])}";
    }

    private static string Describe(LayoutMember[] members, List<Layout> seen) =>
        string.Join(',', members.Select(member => Invariant($"{member.Id}:{member.IsAppended}:{Describe(member.Layout, seen)}")));

    /// <summary>All that decides how many bytes a value takes.</summary>
    private static string Describe(Layout type, List<Layout> seen)
    {
        if (type.Size > 0 || type.Form == LayoutForm.Opaque || seen.Contains(type))
        {
            return type.Type;
        }

        seen.Add(type);
        string parts = string.Join(',', type.Parts.Select(part => Describe(part, seen)));
        return $"{type.Type} {type.Form}({parts};{Describe(type.Members, seen)};{Describe(type.Cases, seen)})";
    }

    private void Write(int first, int end, ReadOnlySpan<byte> state, Dictionary<string, int>? sizes, ArrayBufferWriter<byte> output)
    {
        for (int member = first; member < end; member++)
        {
            if (sizes is not null && sizes.TryGetValue(_paths[member].Root, out int size))
            {
                _paths[member].VisitCount(size, (output, Definition.Members[member]), Encode);
            }
            else
            {
                _paths[member].Visit(state[1..], (output, Definition.Members[member]), Encode);
            }
        }

        static void Encode(ReadOnlySpan<byte> stored, (ArrayBufferWriter<byte> Output, IndexMember Member) to) =>
            IndexEncoding.WriteValue(to.Output, to.Member, stored);
    }
}

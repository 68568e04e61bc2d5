using System.Buffers;
using System.IO.Hashing;
using System.Text;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Node.Replicated;

/// <summary>Makes the entries of one index from the exported bytes of a state, without importing it. Immutable.</summary>
internal sealed class IndexReader
{
    private static readonly Comparer<byte[]> ByteOrder = Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other));

    private readonly IndexPath[] _paths;

    /// <param name="definition">The index.</param>
    /// <param name="schema">This build.</param>
    /// <param name="peer">The build that declares the index, unless this one does.</param>
    public IndexReader(IndexDefinition definition, MachineSchema schema, MachineSchema? peer = null)
    {
        Definition = definition;
        IsOfPeer = peer is not null;
        _paths = Array.ConvertAll(definition.Members, member => new IndexPath(member, schema, peer ?? schema));
        string plan = string.Join('\n', _paths.Zip(definition.Members, Describe));
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{definition.Name}\n{plan}"));
    }

    /// <summary>Null unless it is the index of workflows, whose values are no members.</summary>
    public WorkflowEntries? Workflows { get; init; }

    public IndexDefinition Definition { get; }

    /// <summary>Whether it is kept only while a peer runs another build. No snapshot saves such an index.</summary>
    public bool IsOfPeer { get; }

    /// <summary>Builds with the same id make the same entry of the same bytes, so one can use the index that another has saved.</summary>
    public ulong Id { get; }

    /// <summary>Where an entry is among those of its key, or the complement of where it belongs.</summary>
    public static int Search(List<byte[]> entries, byte[] entry) => entries.BinarySearch(entry, ByteOrder);

    /// <summary>
    /// For an index without a collection. Empty for a key that has no packed state. Valid until <paramref name="output"/> is used again.
    /// </summary>
    public ReadOnlySpan<byte> EntryOf(string key, ReadOnlySpan<byte> state, ArrayBufferWriter<byte> output)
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
            Write(0, _paths.Length, state, output);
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

    /// <summary>One for each distinct item, in order. None for a key that has no packed state.</summary>
    public List<byte[]> EntriesOf(string key, ReadOnlySpan<byte> state)
    {
        var output = new ArrayBufferWriter<byte>();
        int collection = Definition.Collection;
        if (state.IsEmpty || collection < 0)
        {
            return state.IsEmpty ? [] : [EntryOf(key, state, output).ToArray()];
        }

        List<byte[]> entries = [];
        try
        {
            Write(0, collection, state, output);
            int head = output.WrittenCount;
            Write(collection + 1, _paths.Length, state, output);
            byte[] others = output.WrittenSpan.ToArray();
            _paths[collection].Visit(state[1..], Definition.Members[collection], (stored, member) =>
            {
                output.ResetWrittenCount();
                output.Write(others.AsSpan(..head));
                IndexEncoding.WriteValue(output, member, stored);
                output.Write(others.AsSpan(head..));
                IndexEncoding.WriteKey(output, key);
                entries.Add(output.WrittenSpan.ToArray());
            });
        }
        catch (MigrationException)
        {
            output.ResetWrittenCount();
            output.Write([IndexEncoding.Unreadable]);
            IndexEncoding.WriteKey(output, key);
            return [output.WrittenSpan.ToArray()];
        }

        entries.Sort(ByteOrder);
        return [.. entries.Where((entry, place) => place == 0 || !entry.AsSpan().SequenceEqual(entries[place - 1]))];
    }

    /// <summary>The values of one member in a readable state, each as an entry and as the state has it.</summary>
    public List<(byte[] Encoded, byte[] Stored)> ValuesOf(int member, ReadOnlySpan<byte> state)
    {
        List<(byte[], byte[])> values = [];
        _paths[member].Visit(state[1..], new ArrayBufferWriter<byte>(), (stored, output) =>
        {
            output.ResetWrittenCount();
            IndexEncoding.WriteValue(output, Definition.Members[member], stored);
            values.Add((output.WrittenSpan.ToArray(), stored.ToArray()));
        });
        return values;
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

    private void Write(int first, int end, ReadOnlySpan<byte> state, ArrayBufferWriter<byte> output)
    {
        for (int member = first; member < end; member++)
        {
            _paths[member].Visit(
                state[1..],
                (Output: output, Member: Definition.Members[member]),
                static (stored, to) => IndexEncoding.WriteValue(to.Output, to.Member, stored));
        }
    }
}

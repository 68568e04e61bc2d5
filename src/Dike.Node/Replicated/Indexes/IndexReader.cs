using System.Buffers;
using System.IO.Hashing;
using System.Text;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Node.Replicated;

/// <summary>Makes the entry of one index from the exported bytes of a state, without importing it. Immutable.</summary>
internal sealed class IndexReader
{
    private readonly Step[][] _paths;

    public IndexReader(IndexDefinition definition, MachineSchema schema)
    {
        Layout state = new LayoutReader(schema, schema).State();
        Definition = definition;
        _paths = [.. definition.Members.Select(member => StepsTo(member.Path, state).ToArray())];
        string plan = string.Join('\n', _paths.Select(path => string.Join('.', path.Select(Describe))));
        Id = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{definition.Name}\n{plan}"));
    }

    /// <summary>Null unless it is the index of workflows, whose values are no members.</summary>
    public WorkflowEntries? Workflows { get; init; }

    public IndexDefinition Definition { get; }

    /// <summary>Builds with the same id make the same entry of the same bytes, so one can use the index that another has saved.</summary>
    public ulong Id { get; }

    /// <summary>Empty for a key that has no packed state. Valid until <paramref name="output"/> is used again.</summary>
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
            foreach (Step[] path in _paths)
            {
                Write(path, state[1..], output);
            }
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

    private static void Write(Step[] path, ReadOnlySpan<byte> value, ArrayBufferWriter<byte> output)
    {
        foreach (Step step in path)
        {
            value = step.Find(value);
            if (!step.Type.Null.IsEmpty && value.StartsWith(step.Type.Null))
            {
                output.Write([IndexEncoding.Null]);
                return;
            }

            value = step.Type.Form == LayoutForm.Nullable ? value[1..] : value;
        }

        Layout scalar = WithoutNull(path[^1].Type);
        IndexEncoding.WriteValue(output, scalar.Kind, value[..scalar.Measure(value)]);
    }

    private static Layout WithoutNull(Layout type) => type.Form == LayoutForm.Nullable ? type.Parts[0] : type;

    private static IEnumerable<Step> StepsTo(string path, Layout owner)
    {
        foreach (string name in path.Split('.'))
        {
            (int position, LayoutMember member) = owner.Members.Index().Single(one => one.Item.Name == name);
            yield return new Step(owner, position, member.Layout, member.IsAppended ? member.FindInitial()?.Bytes : null);
            owner = WithoutNull(member.Layout);
        }
    }

    private static string Describe(Step step) =>
        $"{Describe(step.Owner.Members[..step.Position], [])} {step.Type.Form} {WithoutNull(step.Type).Kind} "
        + Convert.ToHexString(step.Absent ?? []);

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

    /// <param name="Owner">The type that has the member.</param>
    /// <param name="Position">The member's place in it.</param>
    /// <param name="Type">The member's type.</param>
    /// <param name="Absent">The value of an appended member that the bytes leave out.</param>
    private sealed record Step(Layout Owner, int Position, Layout Type, byte[]? Absent)
    {
        /// <summary>The bytes from the member on.</summary>
        public ReadOnlySpan<byte> Find(ReadOnlySpan<byte> value)
        {
            if (Owner.HasHeader)
            {
                value = !Owner.IsPlain(value) ? throw Owner.Malformed() : Position < value[0] ? value[1..] : [];
            }

            for (int index = 0; index < Position && !value.IsEmpty; index++)
            {
                value = value[Owner.Members[index].Layout.Measure(value)..];
            }

            return value.IsEmpty ? Absent ?? throw Owner.Malformed() : value;
        }
    }
}

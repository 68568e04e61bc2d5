using System.Buffers;
using System.Buffers.Binary;
using Dike.Migration;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>Makes the entries of the <see cref="WorkflowIndex"/> from the history in the exported bytes of a state. Immutable.</summary>
internal sealed class WorkflowEntries(MachineSchema schema)
{
    private readonly Layout _state = new LayoutReader(schema, schema).State();

    /// <returns>Null for any other index.</returns>
    public static WorkflowEntries? For(IndexDefinition index, MachineSchema schema) => index == WorkflowIndex.Definition ? new(schema) : null;

    /// <summary>Writes the entry of a key that has a packed state.</summary>
    public ReadOnlySpan<byte> EntryOf(string key, ReadOnlySpan<byte> state, ArrayBufferWriter<byte> output)
    {
        try
        {
            WorkflowHistory head = HistoryCodec.ReadHead(FindHistory(state[1..]));
            Span<byte> changedAt = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(changedAt, head.ChangedAt);
            IndexEncoding.WriteValue(output, "Byte", [(byte)head.Phase]);
            IndexEncoding.WriteValue(output, "Int64", changedAt);
        }
        catch (Exception error) when (error is MigrationException or InvalidFrameException)
        {
            output.Write([IndexEncoding.Unreadable]);
        }

        IndexEncoding.WriteKey(output, key);
        return output.WrittenSpan;
    }

    /// <returns>No bytes if the state is from before the class had a workflow.</returns>
    private ReadOnlySpan<byte> FindHistory(ReadOnlySpan<byte> value)
    {
        int count = _state.Members.Length;
        if (_state.HasHeader)
        {
            count = _state.IsPlain(value) ? Math.Min(count, value[0]) : throw _state.Malformed();
            value = value[1..];
        }

        for (int index = 0; index < count && !value.IsEmpty; index++)
        {
            int length = _state.Members[index].Layout.Measure(value);
            if (_state.Members[index].Name == WorkflowIndex.Member)
            {
                return value[sizeof(int)..length];
            }

            value = value[length..];
        }

        return [];
    }
}

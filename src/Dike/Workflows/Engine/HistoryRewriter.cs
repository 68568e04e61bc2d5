using System.Buffers;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>
/// Writes the history of one <see cref="SuspendedRun"/> again and again, as the same bytes that <see cref="HistoryCodec"/> writes.
/// It encodes only the steps and events that are new or may have changed, and copies the others from its last bytes.
/// </summary>
internal sealed class HistoryRewriter
{
    private Section<StoredStep> _steps;
    private Section<StoredEvent> _events;

    public ImmutableArray<byte> Bytes { get; private set; } = [];

    public ImmutableArray<byte> Write(WorkflowHistory history)
    {
        ArrayBufferWriter<byte> buffer = HistoryCodec.TakeBuffer();
        HistoryCodec.WriteHead(new WireWriter(buffer), history, hasRules: true);
        _steps.Write(buffer, Bytes.AsSpan(), history.Steps, WriteStep);
        _events.Write(buffer, Bytes.AsSpan(), history.Events, WriteEvent);
        Bytes = HistoryCodec.ReturnBuffer(buffer);
        return Bytes;
    }

    private static bool WriteStep(WireWriter writer, StoredStep step)
    {
        HistoryCodec.WriteStep(writer, step, hasRules: true);
        return !step.IsSettled;
    }

    private static bool WriteEvent(WireWriter writer, StoredEvent one)
    {
        HistoryCodec.WriteEvent(writer, one);
        return one.IsUnread;
    }

    /// <summary>Where the items of one list stand in the last bytes.</summary>
    private struct Section<TItem>
    {
        private List<(int Index, int Start, int End)>? _open;
        private int _count;
        private int _start;
        private int _end;

        /// <param name="buffer">Takes the items.</param>
        /// <param name="last">The last bytes.</param>
        /// <param name="items">Those of the last bytes, and then the new ones.</param>
        /// <param name="write">Encodes an item, and returns whether it may still change.</param>
        public void Write(ArrayBufferWriter<byte> buffer, ReadOnlySpan<byte> last, List<TItem> items, Func<WireWriter, TItem, bool> write)
        {
            WorkflowInvariant.RequireOfRun(items.Count >= _count, "has lost a step or an event");
            int copied = _start;
            _start = buffer.WrittenCount;
            int wereOpen = _open?.Count ?? 0;
            for (int at = 0; at < wereOpen; at++)
            {
                (int index, int start, int end) = _open![at];
                buffer.Write(last[copied..start]);
                Encode(buffer, items, index, write);
                copied = end;
            }

            _open?.RemoveRange(0, wereOpen);
            buffer.Write(last[copied.._end]);
            for (; _count < items.Count; _count++)
            {
                Encode(buffer, items, _count, write);
            }

            _end = buffer.WrittenCount;
        }

        private void Encode(ArrayBufferWriter<byte> buffer, List<TItem> items, int index, Func<WireWriter, TItem, bool> write)
        {
            int start = buffer.WrittenCount;
            if (write(new WireWriter(buffer), items[index]))
            {
                (_open ??= []).Add((index, start, buffer.WrittenCount));
            }
        }
    }
}

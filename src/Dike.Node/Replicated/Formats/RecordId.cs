using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Names a record among those of its kind. Each <see cref="TrackedKind{T}"/> says what its numbers mean.</summary>
internal readonly record struct RecordId(long First, long Second = 0, long Third = 0)
{
    public static RecordId Of(TimerId id) => new(id.Due, id.Slot.Value, id.Ordinal);

    public static RecordId Read(ref WireReader reader) => new(reader.Int64(), reader.Int64(), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.Int64(First);
        writer.Int64(Second);
        writer.Int64(Third);
    }
}

using System.Collections.Immutable;
using Dike.Outboxes;
using Dike.Wire;

namespace Dike.Inspection;

/// <summary>
/// The answer to <see cref="ScanKind.InspectWork"/>. The first schema is the leader's own, and the others are those of messages.
/// Dead letters, other entries and timers are each cut after one more than <see cref="MostItems"/>.
/// </summary>
internal sealed record KeyWork(
    bool IsPaused,
    bool IsLocked,
    ImmutableArray<(string Machine, string Text)> Schemas,
    ImmutableArray<KeyWork.Item> Items,
    ImmutableArray<KeyWork.Scheduled> Timers)
{
    public const int MostItems = 20;

    public static KeyWork Read(ref WireReader reader) => new(
        reader.Bool(),
        reader.Bool(),
        reader.List(static (ref one) => (one.String(int.MaxValue), one.String(int.MaxValue))),
        reader.List(static (ref one) => new Item(OutboxPage.ReadEntry(ref one), CallBytes.Read(ref one))),
        reader.List(static (ref one) => new Scheduled(one.String(int.MaxValue), one.Int64(), one.String(int.MaxValue), CallBytes.Read(ref one))));

    public void Write(WireWriter writer)
    {
        writer.Bool(IsPaused);
        writer.Bool(IsLocked);
        writer.List(Schemas, schema => Array.ForEach([schema.Machine, schema.Text], writer.String));
        writer.List(Items, item =>
        {
            OutboxPage.Write(writer, item.Entry);
            item.Arguments.Write(writer);
        });
        writer.List(Timers, timer =>
        {
            writer.String(timer.Method);
            writer.Int64(timer.Due);
            writer.String(timer.Every);
            timer.Arguments.Write(writer);
        });
    }

    internal sealed record Item(DikeOutboxEntry Entry, CallBytes Arguments);

    /// <summary>Due is 0 until the leader has planned a schedule's next run. Every is empty for a plain timer.</summary>
    internal sealed record Scheduled(string Method, long Due, string Every, CallBytes Arguments);

    /// <summary>The first bytes of a call's arguments, and the index of their schema.</summary>
    internal readonly record struct CallBytes(int Schema, ReadOnlyMemory<byte> First, bool IsCut)
    {
        private const int MostBytes = 512;

        public static CallBytes Of(int schema, ReadOnlyMemory<byte> all) =>
            new(schema, all[..Math.Min(all.Length, MostBytes)], all.Length > MostBytes);

        public static CallBytes Read(ref WireReader reader) => new(reader.Int32(), reader.Bytes(int.MaxValue), reader.Bool());

        public void Write(WireWriter writer)
        {
            writer.Int32(Schema);
            writer.Bytes(First.Span);
            writer.Bool(IsCut);
        }
    }
}

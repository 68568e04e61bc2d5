using System.Collections.Immutable;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Answers the scans that read a group's <see cref="EventLog"/>.</summary>
internal sealed class EventReads(AppliedRing applier, Guid cluster, Durability durability = Durability.Synced)
{
    /// <summary>By <see cref="StoredEvent.Bytes"/>. A page ends before it, unless its only event is larger.</summary>
    private const int PageBytes = 128 << 10;

    private (int Group, byte[] Name) _origin = (-1, []);

    /// <summary>Group numbers are never reused in a cluster, and a group takes each backup once. A split keeps the epoch.</summary>
    private uint Epoch => unchecked((uint)XxHash3.HashToUInt64(OriginName, (long)applier.Tables.Restore.Id));

    private byte[] OriginName
    {
        get
        {
            // A child that is late for its split learns its lineage from the first snapshot.
            int group = applier.Tables.Lineage?.Origin ?? applier.Description.Group.Value;
            if (_origin.Group != group)
            {
                _origin = (group, Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{cluster} {new GroupId(group)}")));
            }

            return _origin.Name;
        }
    }

    /// <summary>If not, a position without an event is that of an event which was trimmed, or which a deploy has dropped.</summary>
    private bool MayHaveLostEvents => durability != Durability.Synced || LogHistory.RecoveriesIn(applier.Configuration.Id.Value) > 0
        || applier.Tables.Lineage is { MayHaveLostEvents: true };

    /// <summary>The first events, within both limits, and at least one.</summary>
    public static ImmutableArray<StoredEvent> Take(IEnumerable<StoredEvent> events, int count, long bytes, out bool hasMore)
    {
        ImmutableArray<StoredEvent>.Builder taken = ImmutableArray.CreateBuilder<StoredEvent>();
        using IEnumerator<StoredEvent> next = events.GetEnumerator();
        while ((hasMore = next.MoveNext()) && taken.Count < count && ((bytes -= next.Current.Bytes) >= 0 || taken.Count == 0))
        {
            taken.Add(next.Current);
        }

        return taken.DrainToImmutable();
    }

    public EventPage Read(Call call)
    {
        (EventLog log, EventRange range) = (applier.Events, Payloads.Decode(call.Arguments, EventRange.Read));
        long wanted = range.Origin == FeedOrigin.Position ? range.After.Sequence : range.Origin == FeedOrigin.End ? log.Last : log.Trimmed;
        var start = new FeedPosition(Epoch, Math.Clamp(wanted, call.Scan!.IsForKey ? log.TrimmedOf(call.Key) : log.Trimmed, log.Last));
        if (range.Origin == FeedOrigin.Position && MayHaveLostEvents && !log.HasPassed(wanted) && !IsInherited(wanted))
        {
            // A start before the reader's position tells it of another history, and one after it of expiry.
            start = start with { Sequence = log.Trimmed };
        }

        if (range.Origin == FeedOrigin.Position && start != range.After)
        {
            return new EventPage(start, start.Sequence, log.Last, [], []);
        }

        IEnumerable<StoredEvent> later = call.Scan.IsForKey
            ? log.Retained.WithDeletionsAfter(start.Sequence, call.Key).Where(one => one.IsPublished || range.WithDeletions)
            : log.Retained.After(start.Sequence);
        ImmutableArray<StoredEvent> events = Take(later, int.MaxValue, PageBytes, out bool hasMore);
        return new EventPage(start, hasMore ? events[^1].Sequence : log.Last, log.Last, [.. events.DistinctBy(one => one.Type).Select(Of)], events);
    }

    public StoredResult Run(Call call, long utcTicks)
    {
        if (call.Scan!.ReadsEvents)
        {
            return StoredResult.Done(applier.Applied, Payloads.Encode(Read(call).Write));
        }

        StoredResult result = applier.Query(call, utcTicks);
        return result.Status != CallStatus.Done ? result : StoredResult.Done(applier.Applied, Payloads.Encode(writer =>
        {
            writer.Bytes(Payloads.Encode(new FeedPosition(Epoch, applier.Events.Last).Write).Span);
            writer.Bytes(result.Value.Span);
        }));
    }

    /// <summary>Such a position may be that of an event which a split gave to another child.</summary>
    private bool IsInherited(long sequence) => sequence <= applier.Tables.Lineage?.SureThrough;

    private EventLayout Of(StoredEvent one) => applier.Contract.Find(one.Type) is { } method
        ? new(one.Type, method.Name, Signature.Of(applier.Contract, method).Schema)
        : new(one.Type, string.Create(CultureInfo.InvariantCulture, $"{EventContract.Prefix}{one.Type:x8}"), "");
}

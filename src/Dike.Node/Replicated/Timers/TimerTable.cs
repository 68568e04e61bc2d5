using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using Dike.Node.Packed;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The timers of a group whose commands have not run yet. Replicated state, changed only while an entry is applied: no clock ends a timer here, but an entry of the log that names
/// it, so that all replicas run its command at one slot, once. Owned by the <see cref="AppliedRing"/>.
/// </summary>
internal sealed class TimerTable
{
    private const int IdBytes = sizeof(long) + sizeof(long) + sizeof(int);
    private const int HashBytes = 2 * sizeof(uint);
    private const int HeadBytes = sizeof(uint) + sizeof(ushort);

    // In the length of the key: the times of a schedule follow the key.
    private const int ScheduleBit = 0x8000;

    // Likewise: an origin follows the key, before those times.
    private const int OriginBit = 0x4000;

    // From the id to the method, the length of the key, the key and the arguments.
    private readonly PackedMap _byId = new();

    // The hash of the key, that of the call in its normal form, and the id, without a value.
    private readonly PackedMap _byKey = new();
    private readonly SortedDictionary<uint, int> _methods = [];

    public CallEquality Calls { get; init; } = new(contract: null);

    /// <summary>Told of each timer that comes or goes, for a <see cref="ChangeTracker"/>.</summary>
    public Action<PendingTimer, bool>? Noted { get; set; }

    public int Count => _byId.Count;

    /// <summary>How many of them repeat.</summary>
    public int Schedules { get; private set; }

    /// <summary>How many of them have an origin.</summary>
    public int Origins { get; private set; }

    public long MemoryBytes => _byId.Bytes + _byKey.Bytes;

    /// <summary>The bytes of the arguments of all that this table has ever had. Not replicated.</summary>
    public long BytesEverSet { get; private set; }

    /// <summary>The log time at which the next one is due, or null if there is none.</summary>
    public long? NextDue => _byId.First is { } first ? IdOf(first.Key.Span).Due : null;

    /// <summary>All of them as they are now, whatever changes later, in the order of their turns.</summary>
    public IEnumerable<PendingTimer> All => _byId.View().Select(record => Unpack(IdOf(record.Key.Span), record.Value.Span));

    /// <summary>The commands that they call.</summary>
    public IEnumerable<uint> Methods => _methods.Where(method => method.Value > 0).Select(method => method.Key);

    /// <summary>Those that are due at a log time, in the order of their turns. Valid until the table changes.</summary>
    public IEnumerable<TimerId> DueAt(long logTime) => _byId.From([]).Select(record => IdOf(record.Key.Span)).TakeWhile(id => id.Due <= logTime);

    /// <summary>The keys of those that are due at a log time and call a command. Valid until the table changes.</summary>
    public IEnumerable<string> KeysDueAt(long logTime, uint method) => _byId.From([]).TakeWhile(record => IdOf(record.Key.Span).Due <= logTime)
        .Where(record => MemoryMarshal.Read<uint>(record.Value.Span) == method).Select(record => Unpack(default, record.Value.Span).Key);

    /// <summary>When the first of the timers that make a call is due, or null.</summary>
    public long? FirstDue(HeldCommand call) =>
        FindAll(IndexKey(call.Key, call, default)[..HashBytes], call.IsSameCallAs) is [var first, ..] ? first.Id.Due : null;

    /// <summary>Those of a key, in the order of their turns. Valid until the table changes.</summary>
    public IEnumerable<PendingTimer> Of(string key)
    {
        // A heap, because the caller takes the first few of what may be all timers of the group.
        byte[] hash = IndexKey(key, null, default)[..sizeof(uint)];
        var ids = new PriorityQueue<TimerId, TimerId>(_byKey.From(hash).TakeWhile(record => record.Key.Span.StartsWith(hash))
            .Select(record => IdOf(record.Key.Span[HashBytes..])).Select(id => (id, id)));
        while (ids.Count > 0)
        {
            if (Find(ids.Dequeue()) is { } timer && timer.Key == key)
            {
                yield return timer;
            }
        }
    }

    public PendingTimer? Find(TimerId id) =>
        _byId.TryGet(IndexKey("", null, id).AsSpan(HashBytes), out ReadOnlyMemory<byte> value) ? Unpack(id, value.Span) : null;

    public void Add(PendingTimer timer)
    {
        (int before, byte[] index, int keyBytes) = (Count, IndexKey(timer.Key, timer, timer.Id), Encoding.UTF8.GetByteCount(timer.Key));
        ReadOnlySpan<byte> times = timer.Every is null ? [] : EncodeSchedule(timer);
        int originBytes = timer.IdOrigin is null ? 0 : IdSecret.Bytes;
        int parts = (times.IsEmpty ? 0 : ScheduleBit) | (originBytes == 0 ? 0 : OriginBit);
        Span<byte> value = _byId.Put(index.AsSpan(HashBytes), HeadBytes + keyBytes + originBytes + times.Length + timer.Arguments.Length);
        MemoryMarshal.Write(value, timer.Method);
        MemoryMarshal.Write(value[sizeof(uint)..], checked((ushort)(keyBytes | parts)));
        Encoding.UTF8.GetBytes(timer.Key, value[HeadBytes..]);
        if (timer.IdOrigin is { } origin)
        {
            BinaryPrimitives.WriteUInt128LittleEndian(value[(HeadBytes + keyBytes)..], origin.Value);
            Origins++;
        }

        times.CopyTo(value[(HeadBytes + keyBytes + originBytes)..]);
        timer.Arguments.Span.CopyTo(value[^timer.Arguments.Length..]);
        _byKey.Put(index, 0);
        Invariant.Require(Count == before + 1 && _byKey.Count == Count && timer.Id.Due >= 0, $"{timer.Id} of {Count}, {_byKey.Count} by key");
        _methods[timer.Method] = _methods.GetValueOrDefault(timer.Method) + 1;
        BytesEverSet += timer.Arguments.Length;
        Schedules += times.IsEmpty ? 0 : 1;
        Noted?.Invoke(timer, true);
    }

    /// <summary>
    /// Adds a schedule in the place of the one with the same name. With the same times its next run stays, or a command that sets it at
    /// every call would keep it from ever running. So does its origin, because a restore may lose that command.
    /// </summary>
    public void Set(PendingTimer schedule)
    {
        // An earlier build may have set the schedule with another perArguments.
        PendingTimer[] known = schedule.Every!.IgnoresArguments
            ? FindAll(IndexKey(schedule.Key, null, default)[..sizeof(uint)], one => one.Every is not null && schedule.IsNamedBy(one, Calls))
            : Array.FindAll(FindNamedBy(schedule), one => one.Every is not null && Calls.AreEqual(one, schedule));
        if (known is [var same] && same.Every!.Text == schedule.Every.Text)
        {
            Take(same.Id, same.Id.Due);
            Add(schedule with { Id = same.Id, PlansAfter = same.PlansAfter, IdOrigin = same.IdOrigin ?? schedule.IdOrigin });
            return;
        }

        Array.ForEach(known, replaced => Take(replaced.Id, replaced.Id.Due));
        Add(schedule);
    }

    /// <summary>Takes a timer out, because its command runs now.</summary>
    /// <returns>The timer; null if it has run, was forgotten, or is not due at <paramref name="logTime"/>: then nothing is to be done, whoever has proposed it.</returns>
    public PendingTimer? Take(TimerId id, long logTime)
    {
        if (id.Due > logTime || Find(id) is not { } timer)
        {
            return null;
        }

        byte[] index = IndexKey(timer.Key, timer, id);
        bool wasThere = _byId.Remove(index.AsSpan(HashBytes)) & _byKey.Remove(index);
        Invariant.Require(wasThere && _byKey.Count == Count, $"{id} of {Count}, {_byKey.Count} by key");
        _methods[timer.Method]--;
        Schedules -= timer.Every is null ? 0 : 1;
        Origins -= timer.IdOrigin is null ? 0 : 1;
        Noted?.Invoke(timer, false);
        return timer;
    }

    /// <summary>Drops all timers of a key.</summary>
    public void Forget(string key) => Drop(IndexKey(key, null, default)[..sizeof(uint)], timer => timer.Key == key);

    /// <summary>Drops the timers and the schedule that a call names.</summary>
    public void Cancel(HeldCommand call) => Array.ForEach(FindNamedBy(call), timer => Take(timer.Id, timer.Id.Due));

    private PendingTimer[] FindNamedBy(HeldCommand call)
    {
        return Schedules == 0 || call.Arguments.IsEmpty ? FindUnder(call) : [.. FindUnder(call), .. FindUnder(call with { Arguments = default })];

        PendingTimer[] FindUnder(HeldCommand name) => FindAll(IndexKey(name.Key, name, default)[..HashBytes], timer => timer.IsNamedBy(call, Calls));
    }

    private void Drop(byte[] hash, Func<PendingTimer, bool> matches) => Array.ForEach(FindAll(hash, matches), timer => Take(timer.Id, timer.Id.Due));

    private PendingTimer[] FindAll(byte[] hash, Func<PendingTimer, bool> matches)
    {
        IEnumerable<PackedRecord> ofHash = _byKey.From(hash).TakeWhile(record => record.Key.Span.StartsWith(hash));
        return [.. ofHash.Select(record => Find(IdOf(record.Key.Span[HashBytes..]))!).Where(matches)];
    }

    private static ReadOnlySpan<byte> EncodeSchedule(PendingTimer timer) => Payloads.Encode(writer => TimerCodec.WriteSchedule(writer, timer)).Span;

    /// <summary>Big-endian, so that the bytes of ids sort as the ids do.</summary>
    private byte[] IndexKey(string key, HeldCommand? call, TimerId id)
    {
        byte[] index = new byte[HashBytes + IdBytes];
        XxHash32.Hash(MemoryMarshal.AsBytes(key.AsSpan()), index);
        ReadOnlySpan<byte> arguments = call is null or PendingTimer { Every.IgnoresArguments: true } ? [] : Calls.Normalize(call);
        XxHash32.Hash(arguments, index.AsSpan(sizeof(uint)), unchecked((int)(call?.Method ?? 0)));
        BinaryPrimitives.WriteInt64BigEndian(index.AsSpan(HashBytes), id.Due);
        BinaryPrimitives.WriteInt64BigEndian(index.AsSpan(HashBytes + sizeof(long)), id.Slot.Value);
        BinaryPrimitives.WriteInt32BigEndian(index.AsSpan(^sizeof(int)), id.Ordinal);
        return index;
    }

    private static TimerId IdOf(ReadOnlySpan<byte> id) => new(
        BinaryPrimitives.ReadInt64BigEndian(id),
        new Slot(BinaryPrimitives.ReadInt64BigEndian(id[sizeof(long)..])),
        BinaryPrimitives.ReadInt32BigEndian(id[^sizeof(int)..]));

    private static PendingTimer Unpack(TimerId id, ReadOnlySpan<byte> value)
    {
        int length = MemoryMarshal.Read<ushort>(value[sizeof(uint)..]);
        int end = HeadBytes + (length & ~(ScheduleBit | OriginBit));
        IdSecret? origin = (length & OriginBit) == 0 ? null : new(BinaryPrimitives.ReadUInt128LittleEndian(value[end..]));
        byte[] rest = value[(end + (origin is null ? 0 : IdSecret.Bytes))..].ToArray();
        var timer = new PendingTimer(id, Encoding.UTF8.GetString(value[HeadBytes..end]), MemoryMarshal.Read<uint>(value), rest) { IdOrigin = origin };
        if (length < ScheduleBit)
        {
            return timer;
        }

        var reader = new WireReader(timer.Arguments.Span);
        return TimerCodec.ReadSchedule(ref reader, timer) with { Arguments = timer.Arguments[^reader.Remaining..] };
    }
}

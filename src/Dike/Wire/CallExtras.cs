using System.Diagnostics;
using System.Text;

namespace Dike.Wire;

/// <summary>The optional end of a <see cref="Call"/>. One object holds all of it, so that a plain call pays for one null field.</summary>
internal sealed record CallExtras
{
    /// <summary>The rejection code for an idempotency key that is bound to another call.</summary>
    public const string ReusedCode = "idempotency-key-reused";

    private const byte KeyFlag = 1;
    private const byte ClaimFlag = 2;
    private const byte TraceFlag = 4;
    private const byte PollFlag = 8;
    private const byte SchemaFlag = 16;
    private const byte HomeFlag = 32;
    private const byte LookupFlag = 64;

    /// <summary>A second byte of flags follows the first.</summary>
    private const byte MoreFlag = 128;

    private const byte RetentionFlag = 1;
    private const byte OwnerFlag = 2;
    private const byte PassFlag = 4;
    private const int OwnerBytes = 16;
    private const int TraceIdBytes = 16;
    private const int IdBytes = TraceIdBytes + 8;
    private const int MaxTraceStateBytes = 512;

    public static CallExtras Empty { get; } = new();

    public static TimeSpan LeastRetention => TimeSpan.FromMinutes(1);

    public Scan? Scan { get; init; }

    public string? IdempotencyKey { get; init; }

    /// <summary>How long to keep the idempotency key, if not as long as the leader would.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>The hash of the user to whom a plain command's idempotency key belongs.</summary>
    public UInt128? Owner { get; init; }

    /// <summary>Whether the group only binds the key to this transaction's arguments, and runs nothing.</summary>
    public bool IsClaim { get; init; }

    /// <summary>The part of a transaction in whose ring the coordinator must claim the key, or null if the client has.</summary>
    public byte? HomePart { get; init; }

    /// <summary>Whether the group only answers with the key's stored result, and logs nothing.</summary>
    public bool IsLookup { get; init; }

    /// <summary>The caller's span, or default.</summary>
    public ActivityContext Trace { get; init; }

    public ActivityContext? TraceOrNull => Trace == default ? null : Trace;

    public Poll? Poll { get; init; }

    public ReadPass Pass { get; init; }

    /// <summary>The layout of the arguments and of the wanted answer, if only the node has the migration methods between that and its own.</summary>
    public string? CallerSchema { get; init; }

    /// <summary>The most that it adds to a call.</summary>
    public int Bytes => (Scan?.Bytes ?? 0) + (Poll is null ? 0 : Poll.Bytes) + (HomePart is null ? 0 : sizeof(byte))
        + (IdempotencyKey is null ? 0 : sizeof(byte) + sizeof(uint) + Encoding.UTF8.GetByteCount(IdempotencyKey))
        + (Retention is null ? 0 : sizeof(byte) + sizeof(long)) + (Owner is null ? 0 : sizeof(byte) + OwnerBytes)
        + (Pass == ReadPass.None ? 0 : 3 * sizeof(byte))
        + (CallerSchema is null ? 0 : sizeof(byte) + sizeof(uint) + Encoding.UTF8.GetByteCount(CallerSchema))
        + (Trace == default ? 0 : (2 * sizeof(byte)) + IdBytes + sizeof(uint) + TraceState.Length);

    // W3C Trace Context lets a sender drop a state that is too long.
    private string TraceState => Trace.TraceState is { Length: <= MaxTraceStateBytes } state && Ascii.IsValid(state) ? state : "";

    public static CallExtras? Read(ref WireReader reader)
    {
        var scan = Scan.Read(ref reader);
        if (reader.Remaining == 0)
        {
            return scan is null ? null : new CallExtras { Scan = scan };
        }

        byte flags = reader.Byte();
        bool hasMore = (flags & MoreFlag) != 0;
        int more = hasMore ? reader.Byte() : 0;
        if (flags == 0 || (hasMore && more is 0 or > (RetentionFlag | OwnerFlag | PassFlag)))
        {
            throw new InvalidFrameException($"the flags {flags} at its end are unknown");
        }

        return new CallExtras
        {
            Scan = scan,
            IdempotencyKey = (flags & KeyFlag) == 0 ? null : reader.String(KeyRing.MaxKeyBytes),
            IsClaim = (flags & ClaimFlag) != 0,
            Trace = (flags & TraceFlag) == 0 ? default : ReadTrace(ref reader),
            Poll = (flags & PollFlag) == 0 ? null : Poll.Read(ref reader),
            CallerSchema = (flags & SchemaFlag) == 0 ? null : reader.String(int.MaxValue),
            HomePart = (flags & HomeFlag) == 0 ? null : reader.Byte(),
            IsLookup = (flags & LookupFlag) != 0,
            Retention = (more & RetentionFlag) == 0 ? null : new TimeSpan(reader.Int64()),
            Owner = (more & OwnerFlag) == 0 ? null : reader.UInt128(),
            Pass = (more & PassFlag) == 0 ? ReadPass.None : (ReadPass)reader.Byte(),
        };
    }

    public void WriteAfterScan(WireWriter writer)
    {
        int more = (Retention is null ? 0 : RetentionFlag) | (Owner is null ? 0 : OwnerFlag) | (Pass == ReadPass.None ? 0 : PassFlag);
        int flags = (IdempotencyKey is null ? 0 : KeyFlag) | (IsClaim ? ClaimFlag : 0) | (Trace == default ? 0 : TraceFlag)
            | (Poll is null ? 0 : PollFlag) | (CallerSchema is null ? 0 : SchemaFlag)
            | (HomePart is null ? 0 : HomeFlag) | (IsLookup ? LookupFlag : 0) | (more == 0 ? 0 : MoreFlag);
        if (flags != 0)
        {
            writer.Byte((byte)flags);
        }

        if (more != 0)
        {
            writer.Byte((byte)more);
        }

        if (IdempotencyKey is not null)
        {
            writer.String(IdempotencyKey);
        }

        if (Trace != default)
        {
            WriteTrace(writer);
        }

        Poll?.Write(writer);
        if (CallerSchema is not null)
        {
            writer.String(CallerSchema);
        }

        if (HomePart is byte part)
        {
            writer.Byte(part);
        }

        if (Retention is { } retention)
        {
            writer.Int64(retention.Ticks);
        }

        if (Owner is { } owner)
        {
            writer.UInt128(owner);
        }

        if (Pass != ReadPass.None)
        {
            writer.Byte((byte)Pass);
        }
    }

    public void WriteTrace(WireWriter writer)
    {
        Span<byte> ids = stackalloc byte[IdBytes];
        Trace.TraceId.CopyTo(ids[..TraceIdBytes]);
        Trace.SpanId.CopyTo(ids[TraceIdBytes..]);
        writer.Raw(ids);
        writer.Byte((byte)Trace.TraceFlags);
        writer.String(TraceState);
    }

    public string? Invalid(Call call)
    {
        bool isTransaction = call.Method == TransactionPart.Tag;
        if ((IsClaim || IsLookup || HomePart is not null) && (IdempotencyKey is null || !isTransaction))
        {
            return "a claim needs a transaction and an idempotency key";
        }

        if (Retention is not null && (IdempotencyKey is null || Retention < LeastRetention))
        {
            return "a retention needs an idempotency key, and at least one minute";
        }

        if (Owner is not null && (IdempotencyKey is null || isTransaction))
        {
            return "an owner needs a plain command with an idempotency key";
        }

        if (Pass != ReadPass.None && (Pass > ReadPass.Passed || !call.IsQuery || Poll is not null || Scan is not null))
        {
            return "only a plain query can be passed to a follower";
        }

        return IdempotencyKey is not null && (call.IsQuery || IdempotencyKey.Length == 0)
            ? "an idempotency key is empty, or part of a query"
            : Poll?.Invalid(call);
    }

    public static ActivityContext ReadTrace(ref WireReader reader)
    {
        Span<byte> ids = stackalloc byte[IdBytes];
        foreach (ref byte next in ids)
        {
            next = reader.Byte();
        }

        return new ActivityContext(
            ActivityTraceId.CreateFromBytes(ids[..TraceIdBytes]),
            ActivitySpanId.CreateFromBytes(ids[TraceIdBytes..]),
            (ActivityTraceFlags)reader.Byte(),
            reader.String(MaxTraceStateBytes) is { Length: > 0 } state ? state : null,
            isRemote: true);
    }
}

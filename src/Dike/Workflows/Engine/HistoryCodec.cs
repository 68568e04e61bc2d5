using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>The bytes of a <see cref="WorkflowHistory"/>. They are replicated state, so only a feature level may change them.</summary>
internal static class HistoryCodec
{
    private const byte Format = 1;

    /// <summary>As format 1, with the rules, the secret and the open work first, and with more after each step.</summary>
    private const byte FormatWithRules = 2;

    /// <summary>As format 2, with the places of the <see cref="StoredInputs"/> first.</summary>
    private const byte FormatWithStarts = 3;

    /// <summary>As format 3, with the extra steps and the refusals first.</summary>
    private const byte FormatWithRefusals = 4;

    private const byte NoCancel = 0xFF;
    private const int MaxKeptBytes = 256 << 10;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? s_buffer;

    public static ImmutableArray<byte> Write(WorkflowHistory history)
    {
        ArrayBufferWriter<byte> buffer = TakeBuffer();
        var writer = new WireWriter(buffer);
        bool hasRules = NeedsRules(history);
        WriteHead(writer, history, hasRules);
        foreach (StoredStep step in history.Steps)
        {
            WriteStep(writer, step, hasRules);
        }

        foreach (StoredEvent one in history.Events)
        {
            WriteEvent(writer, one);
        }

        return ReturnBuffer(buffer);
    }

    public static ArrayBufferWriter<byte> TakeBuffer()
    {
        ArrayBufferWriter<byte> buffer = s_buffer ?? new();
        buffer.ResetWrittenCount();
        return buffer;
    }

    /// <returns>A new array with what the buffer holds.</returns>
    public static ImmutableArray<byte> ReturnBuffer(ArrayBufferWriter<byte> buffer)
    {
        byte[] bytes = GC.AllocateUninitializedArray<byte>(buffer.WrittenCount);
        buffer.WrittenSpan.CopyTo(bytes);
        s_buffer = buffer.Capacity <= MaxKeptBytes ? buffer : null;
        return ImmutableCollectionsMarshal.AsImmutableArray(bytes);
    }

    /// <summary>All that comes before the first step.</summary>
    public static void WriteHead(WireWriter writer, WorkflowHistory history, bool hasRules)
    {
        if (HasRefusals(history))
        {
            writer.Byte(FormatWithRefusals);
            WriteRefusals(writer, history);
            WriteStarts(writer, history);
        }
        else if (HasStarts(history))
        {
            writer.Byte(FormatWithStarts);
            WriteStarts(writer, history);
        }
        else
        {
            writer.Byte(hasRules ? FormatWithRules : Format);
        }

        if (hasRules)
        {
            WriteRules(writer, history);
        }

        writer.Byte((byte)history.Phase);
        writer.String(history.Pin);
        writer.UInt128(history.Seed);
        writer.Int64(history.StartedAt);
        writer.Int64(history.ChangedAt);
        Write(writer, history.Progress);
        Write(writer, history.Error);
        writer.Byte((byte?)history.Cancel ?? NoCancel);
        writer.Bool(history.IsCancelPending);
        writer.Bool(history.Parent is not null);
        if (history.Parent is { } parent)
        {
            writer.String(parent.Machine);
            writer.String(parent.Address.Ring);
            writer.String(parent.Address.Key);
            writer.Guid(parent.Step);
            writer.Bool(parent.IsWaiting);
        }

        writer.Int32(history.Steps.Count);
    }

    public static void WriteStep(WireWriter writer, StoredStep step, bool hasRules)
    {
        Write(writer, step);
        if (hasRules)
        {
            writer.Byte((byte)step.StoppedBy);
            writer.Bool(step.HadNoEffect);
            writer.Bool(step.IsDismissed);
            Write(writer, step.IsWait ? step.Error : null);
            writer.Byte((byte)step.Digest.Length);
            foreach (ulong entry in step.Digest)
            {
                writer.UInt64(entry);
            }
        }
    }

    public static void WriteEvent(WireWriter writer, StoredEvent one)
    {
        writer.Int64(one.Time);
        writer.Int32(one.Step);
        writer.String(one.Signal);
        writer.Int32(one.Value);
        writer.Bool(one.IsUnread);
    }

    /// <summary>The feature level from which nodes can read these bytes.</summary>
    public static int LevelOf(ImmutableArray<byte> bytes) => bytes switch
    {
        [>= FormatWithRules and <= FormatWithRefusals, ..] when ReadHead(bytes.AsSpan()).Rules >= WorkflowRules.OwnRefusals => FeatureLevels.OwedWork,
        [FormatWithRefusals, ..] => FeatureLevels.HeardRefusals,
        [FormatWithStarts, ..] or [FormatWithRules, >= (byte)WorkflowRules.YieldingLosers, ..] => FeatureLevels.KeptSignals,
        [FormatWithRules, ..] => FeatureLevels.KeyedIds,
        _ => FeatureLevels.Initial,
    };

    /// <exception cref="InvalidFrameException">The bytes are no history.</exception>
    public static WorkflowHistory Read(ImmutableArray<byte> bytes) => Read(bytes.AsSpan(), isWhole: true);

    /// <summary>Decodes only the steps that are awaited, because a caller that waits for the result reads the status after every step.</summary>
    public static WorkflowStatus ReadStatus(ImmutableArray<byte> bytes) => ReadHead(bytes.AsSpan()).ToStatus();

    /// <summary>The history without its events, and with only the steps that are awaited.</summary>
    public static WorkflowHistory ReadHead(ReadOnlySpan<byte> bytes) => Read(bytes, isWhole: false);

    private static WorkflowHistory Read(ReadOnlySpan<byte> bytes, bool isWhole)
    {
        if (bytes.IsEmpty)
        {
            return new WorkflowHistory();
        }

        var reader = new WireReader(bytes);
        byte format = reader.Byte();
        if (format is not (Format or FormatWithRules or FormatWithStarts or FormatWithRefusals))
        {
            throw FromLaterRelease();
        }

        bool hasRules = format != Format;
        (int extraSteps, (int, StoredRefusal)[] refusals) = format == FormatWithRefusals ? ReadRefusals(ref reader) : (0, []);
        (string[] missingInputs, int[] starts) = format >= FormatWithStarts ? ReadStarts(ref reader) : ([], []);
        WorkflowRules rules = hasRules ? Known((WorkflowRules)reader.Byte()) : WorkflowRules.Initial;
        var history = new WorkflowHistory
        {
            Rules = rules,
            ExtraSteps = extraSteps,
            Secret = rules == WorkflowRules.Initial ? null : new IdSecret(reader.UInt128()),
            Open = hasRules ? Known((OpenWork)reader.Byte()) : OpenWork.Unknown,
            IsFailureDismissed = hasRules && reader.Bool(),
            Stamp = hasRules && reader.Bool() ? CodeStamp.Read(ref reader) : null,
            FailureCode = hasRules ? Optional(ref reader) : null,
            Phase = (WorkflowPhase)reader.Byte(),
            Pin = Text(ref reader),
            Seed = reader.UInt128(),
            StartedAt = reader.Int64(),
            ChangedAt = reader.Int64(),
            Progress = Optional(ref reader),
            Error = Optional(ref reader),
            Cancel = reader.Byte() is not NoCancel and var mode ? (WorkflowCancelMode)mode : null,
            IsCancelPending = reader.Bool(),
            Parent = reader.Bool() ? new(Text(ref reader), new(Text(ref reader), Text(ref reader)), reader.Guid(), reader.Bool()) : null,
        };
        history.MissingInputs.AddRange(missingInputs);
        if (isWhole || history.Phase == WorkflowPhase.Running)
        {
            ReadSteps(ref reader, history.Steps, hasRules, isWhole);
        }

        if (isWhole)
        {
            ReadEvents(ref reader, history, starts, refusals);
        }

        return history;
    }

    private static void ReadEvents(ref WireReader reader, WorkflowHistory history, int[] starts, (int, StoredRefusal)[] refusals)
    {
        // The command may end each step.
        history.Events.Capacity = history.Steps.Count;
        while (reader.Remaining > 0)
        {
            history.Events.Add(new StoredEvent(reader.Int64(), reader.Int32(), Text(ref reader), reader.Int32(), reader.Bool()));
        }

        for (int rank = 0; rank < starts.Length; rank++)
        {
            history.Events[starts[rank]] = history.Events[starts[rank]] with { Input = rank + 1 };
        }

        foreach ((int at, StoredRefusal refusal) in refusals)
        {
            history.Events[at] = history.Events[at] with { Refusal = refusal };
        }

        history.KnownEvents = history.Events.Count;
    }

    private static bool HasRefusals(WorkflowHistory history) => history.ExtraSteps > 0 || history.Events.Exists(one => one.Refusal is not null);

    private static void WriteRefusals(WireWriter writer, WorkflowHistory history)
    {
        writer.Int32(history.ExtraSteps);
        writer.Int32(history.Events.Count(one => one.Refusal is not null));
        foreach ((int at, StoredEvent one) in history.Events.Index())
        {
            if (one.Refusal is { } refusal)
            {
                WorkflowInvariant.Require((refusal.Kind == RefusalKind.Step) == (one.Step >= 0), "a refusal is on the wrong kind of event");
                writer.Int32(at);
                writer.Byte((byte)refusal.Kind);
                writer.String(refusal.Code);
            }
        }
    }

    /// <returns>The extra steps, and each refusal with the index of its event.</returns>
    private static (int ExtraSteps, (int, StoredRefusal)[] Refusals) ReadRefusals(ref WireReader reader)
    {
        int extraSteps = reader.Int32();
        var refusals = new (int, StoredRefusal)[reader.Count(sizeof(int))];
        for (int index = 0; index < refusals.Length; index++)
        {
            refusals[index] = (reader.Int32(), new StoredRefusal(Known((RefusalKind)reader.Byte()), Text(ref reader)));
        }

        return (extraSteps, refusals);
    }

    private static bool HasStarts(WorkflowHistory history) => history.MissingInputs.Count > 0 || history.Events.Exists(one => one.Input > 0);

    /// <summary>They are in the head, because a <see cref="HistoryRewriter"/> copies the bytes of the events that were read.</summary>
    private static void WriteStarts(WireWriter writer, WorkflowHistory history)
    {
        writer.Int32(history.MissingInputs.Count);
        foreach (string name in history.MissingInputs)
        {
            writer.String(name);
        }

        writer.Int32(history.Events.Count(one => one.Input > 0));
        for (int at = 0, input = 1; at < history.Events.Count; at++)
        {
            if (history.Events[at].Input > 0)
            {
                WorkflowInvariant.Require(history.Events[at].Input == input++, "a starting signal has the arguments of another");
                writer.Int32(at);
            }
        }
    }

    /// <returns>The missing inputs, and the indexes of the events that have arguments.</returns>
    private static (string[] MissingInputs, int[] Starts) ReadStarts(ref WireReader reader)
    {
        string[] missingInputs = new string[reader.Count(1)];
        for (int index = 0; index < missingInputs.Length; index++)
        {
            missingInputs[index] = Text(ref reader);
        }

        int[] starts = new int[reader.Count(sizeof(int))];
        for (int index = 0; index < starts.Length; index++)
        {
            starts[index] = reader.Int32();
        }

        return (missingInputs, starts);
    }

    private static void ReadSteps(ref WireReader reader, List<StoredStep> steps, bool hasRules, bool isWhole)
    {
        int count = reader.Count(sizeof(long));
        steps.Capacity = isWhole ? count + 1 : 0;
        for (int left = count; left > 0; left--)
        {
            WireReader ahead = reader;
            if (!isWhole && !SkipStep(ref ahead, hasRules))
            {
                reader = ahead;
                continue;
            }

            StoredStep step = ReadStep(ref reader, steps is [.., var last] ? last.Name : "");
            steps.Add(step);
            if (hasRules)
            {
                step.StoppedBy = (StopCause)reader.Byte();
                step.HadNoEffect = reader.Bool();
                step.IsDismissed = reader.Bool();
                step.Error = Optional(ref reader) ?? step.Error;
                step.Digest = ReadDigest(ref reader);
            }
        }
    }

    private static ulong[] ReadDigest(ref WireReader reader)
    {
        ulong[] digest = reader.Byte() is > 0 and var count ? new ulong[count] : [];
        for (int index = 0; index < digest.Length; index++)
        {
            digest[index] = reader.UInt64();
        }

        return digest;
    }

    /// <returns>Whether the step is awaited.</returns>
    private static bool SkipStep(ref WireReader reader, bool hasRules)
    {
        const int TimesAndOutcome = (2 * sizeof(long)) + 1, IdAndArguments = 16 + sizeof(uint) + sizeof(ulong), StopAndFlags = 3;
        var kind = (StepKind)reader.Span()[0];
        reader.Skip(TimesAndOutcome);
        bool isAwaited = reader.Bool();
        if (kind is StepKind.Delay or StepKind.Signal or StepKind.Update)
        {
            reader.Skip(sizeof(long));
        }
        else
        {
            reader.Span();
            SkipOptional(ref reader);
            reader.Skip(IdAndArguments);
            SkipOptional(ref reader);
            SkipOptional(ref reader);
            reader.Skip(sizeof(bool));
        }

        if (hasRules)
        {
            reader.Skip(StopAndFlags);
            SkipOptional(ref reader);
            reader.Skip(reader.Byte() * sizeof(ulong));
        }

        return isAwaited;
    }

    private static void SkipOptional(ref WireReader reader)
    {
        if (reader.Bool())
        {
            reader.Span();
        }
    }

    /// <summary>Only commands of level 7 set any of this, so the earlier ones write the bytes that 0.4 does.</summary>
    private static bool NeedsRules(WorkflowHistory history) =>
        history is not { Rules: WorkflowRules.Initial, Open: OpenWork.Unknown, IsFailureDismissed: false, Stamp: null, FailureCode: null }
        || history.Steps.Exists(step => step is not { StoppedBy: StopCause.None, HadNoEffect: false, IsDismissed: false })
        || history.Steps.Exists(step => step is { IsWait: true, Error: not null })
        || HasStarts(history) || HasRefusals(history);

    private static void WriteRules(WireWriter writer, WorkflowHistory history)
    {
        WorkflowInvariant.Require((history.Rules == WorkflowRules.Initial) == (history.Secret is null), "a round's secret does not fit its rules");
        writer.Byte((byte)history.Rules);
        if (history.Secret is not null)
        {
            writer.UInt128(history.Secret.Value);
        }

        writer.Byte((byte)history.Open);
        writer.Bool(history.IsFailureDismissed);
        writer.Bool(history.Stamp is not null);
        history.Stamp?.Write(writer);
        Write(writer, history.FailureCode);
    }

    private static T Known<T>(T value)
        where T : struct, Enum => Enum.IsDefined(value) ? value : throw FromLaterRelease();

    private static InvalidFrameException FromLaterRelease() => new("a later release of Dike has written this workflow's history");

    private static void Write(WireWriter writer, StoredStep step)
    {
        writer.String(step.Name);
        writer.Int64(step.StartedAt);
        writer.Int64(step.EndedAt);
        writer.Byte((byte)step.Outcome);
        writer.Bool(step.IsAwaited);
        if (step.IsWait)
        {
            writer.Int64(step.DueAt);
            return;
        }

        writer.String(step.Key);
        Write(writer, step.Ring);
        writer.Guid(step.Id);
        writer.UInt32(step.Arguments.Shape);
        writer.UInt64(step.Arguments.Hash);
        Write(writer, step.Code);
        Write(writer, step.Error);
        writer.Bool(step.IsCause);
    }

    private static StoredStep ReadStep(ref WireReader reader, string likelyName)
    {
        var step = new StoredStep(reader.String(int.MaxValue, likelyName))
        {
            StartedAt = reader.Int64(),
            EndedAt = reader.Int64(),
            Outcome = (WorkflowStepOutcome)reader.Byte(),
            IsAwaited = reader.Bool(),
        };
        if (step.IsWait)
        {
            step.DueAt = reader.Int64();
            return step;
        }

        step.Key = Text(ref reader);
        step.Ring = Optional(ref reader);
        step.Id = reader.Guid();
        step.Arguments = (reader.UInt32(), reader.UInt64());
        step.Code = Optional(ref reader);
        step.Error = Optional(ref reader);
        step.IsCause = reader.Bool();
        return step;
    }

    private static void Write(WireWriter writer, string? text)
    {
        writer.Bool(text is not null);
        if (text is not null)
        {
            writer.String(text);
        }
    }

    private static string? Optional(ref WireReader reader) => reader.Bool() ? Text(ref reader) : null;

    private static string Text(ref WireReader reader) => reader.String(int.MaxValue);
}

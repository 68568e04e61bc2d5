using System.Buffers;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>The bytes of a <see cref="WorkflowHistory"/>. They are replicated state, so only a feature level may change them.</summary>
internal static class HistoryCodec
{
    private const byte Format = 1;

    /// <summary>As format 1, but the rules (1) and the secret (16) come first.</summary>
    private const byte FormatWithRules = 2;

    private const byte NoCancel = 0xFF;
    private const int MaxKeptBytes = 256 << 10;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? s_buffer;

    public static ImmutableArray<byte> Write(WorkflowHistory history)
    {
        ArrayBufferWriter<byte> buffer = s_buffer ?? new();
        buffer.ResetWrittenCount();
        var writer = new WireWriter(buffer);
        WriteRules(writer, history);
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
        history.Steps.ForEach(step => Write(writer, step));
        foreach (StoredEvent one in history.Events)
        {
            writer.Int64(one.Time);
            writer.Int32(one.Step);
            writer.String(one.Signal);
            writer.Int32(one.Value);
            writer.Bool(one.IsUnread);
        }

        s_buffer = buffer.Capacity <= MaxKeptBytes ? buffer : null;
        return ImmutableArray.Create(buffer.WrittenSpan);
    }

    /// <exception cref="InvalidFrameException">The bytes are no history.</exception>
    public static WorkflowHistory Read(ImmutableArray<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return new WorkflowHistory();
        }

        var reader = new WireReader(bytes.AsSpan());
        (WorkflowRules rules, IdSecret? secret) = ReadRules(ref reader);
        var history = new WorkflowHistory
        {
            Rules = rules,
            Secret = secret,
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
        for (int left = reader.Count(sizeof(long)); left > 0; left--)
        {
            history.Steps.Add(ReadStep(ref reader, history.Steps is [.., var last] ? last.Name : ""));
        }

        while (reader.Remaining > 0)
        {
            history.Events.Add(new StoredEvent(reader.Int64(), reader.Int32(), Text(ref reader), reader.Int32(), reader.Bool()));
        }

        return history;
    }

    private static void WriteRules(WireWriter writer, WorkflowHistory history)
    {
        if ((history.Rules == WorkflowRules.Initial) != (history.Secret is null))
        {
            throw new InvalidOperationException($"Invariant broken: the secret of a round does not fit its rules, {history.Rules}.");
        }

        if (history.Secret is null)
        {
            writer.Byte(Format);
            return;
        }

        writer.Byte(FormatWithRules);
        writer.Byte((byte)history.Rules);
        writer.UInt128(history.Secret.Value);
    }

    private static (WorkflowRules Rules, IdSecret? Secret) ReadRules(ref WireReader reader)
    {
        byte format = reader.Byte();
        if (format == Format)
        {
            return (WorkflowRules.Initial, null);
        }

        if (format != FormatWithRules || (WorkflowRules)reader.Byte() != WorkflowRules.KeyedIds)
        {
            throw new InvalidFrameException("a later release of Dike has written this workflow's history");
        }

        return (WorkflowRules.KeyedIds, new IdSecret(reader.UInt128()));
    }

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

namespace Dike.Wire;

/// <summary>One key's part of the answer to <see cref="ScanKind.ChosenKeys"/>: the status, then the value, or else code and message.</summary>
/// <param name="Status">Done, Rejected or Failed.</param>
/// <param name="Code">As in a <see cref="CallResult"/>.</param>
/// <param name="Message">As in a <see cref="CallResult"/>.</param>
/// <param name="Value">The query's value, if it is done.</param>
internal readonly record struct KeyOutcome(CallStatus Status, string Code, string Message, ReadOnlyMemory<byte> Value)
{
    /// <exception cref="InvalidFrameException">The bytes are malformed.</exception>
    public static List<KeyOutcome> ReadAll(ReadOnlySpan<byte> answer)
    {
        var reader = new WireReader(answer);
        List<KeyOutcome> outcomes = [];
        while (reader.Remaining > 0)
        {
            var status = (CallStatus)reader.Byte();
            outcomes.Add(status switch
            {
                CallStatus.Done => new(status, "", "", reader.Bytes(int.MaxValue)),
                CallStatus.Rejected or CallStatus.Failed =>
                    new(status, reader.String(FrameLimits.MaxCodeBytes), reader.String(FrameLimits.MaxMessageBytes), default),
                _ => throw new InvalidFrameException($"a key has the status {(byte)status}"),
            });
        }

        return outcomes;
    }

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Status);
        if (Status == CallStatus.Done)
        {
            writer.Bytes(Value.Span);
        }
        else
        {
            writer.String(FrameLimits.Shorten(Code, FrameLimits.MaxCodeBytes));
            writer.String(FrameLimits.Shorten(Message, FrameLimits.MaxMessageBytes));
        }
    }
}

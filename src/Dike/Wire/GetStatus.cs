using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>Asks a node about itself, and about its replicas of the groups from <paramref name="FirstGroup"/> on.</summary>
internal sealed record GetStatus(long Correlation, int FirstGroup) : Frame
{
    public override FrameKind Kind => FrameKind.GetStatus;

    public static GetStatus Read(ref WireReader reader) => new(reader.Int64(), reader.Int32());

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.Int32(FirstGroup);
    }

    public override string? Invalid() => FirstGroup < 0 ? $"the group {FirstGroup} is negative" : null;
}

/// <summary>The answer: the next groups in the order of their numbers, and whether there are more behind them. A text that is not there is empty on the wire.</summary>
internal sealed record StatusPage(long Correlation, ulong Boot, string? Shortage, ImmutableArray<GroupStatus> Groups, bool HasMore) : Frame
{
    /// <summary>How many groups a page has at most: the node makes it between two commands.</summary>
    public const int MaxGroups = 256;

    /// <summary>Longer reasons are cut; the node's log has them whole.</summary>
    public const int MaxReasonBytes = 1024;

    /// <summary>For each of the two lists, so that a page fits the smallest frame.</summary>
    private const int MaxNotices = 8;

    private const int MaxOutboxesBytes = 8 << 10;

    private const int MaxRevisionBytes = 16;

    private const int DeployBytes = (2 * (sizeof(uint) + MaxRevisionBytes)) + sizeof(byte);

    private const int MinGroupBytes = (4 * sizeof(int)) + (4 * sizeof(uint)) + sizeof(byte) + (3 * sizeof(long));

    public override FrameKind Kind => FrameKind.StatusPage;

    public FeatureLevelStatus FeatureLevel { get; init; } = new(FeatureLevels.Newest, FeatureLevels.Newest, null);

    public NodeNotices Notices { get; init; } = NodeNotices.None;

    /// <summary>How many bytes a group takes in a page, at most.</summary>
    public static int BytesOf(GroupStatus group) =>
        MinGroupBytes + DeployBytes + (3 * (group.Ring.Length + group.Durability.Length + (group.Leader?.Length ?? 0)))
        + (group.Problem is null ? 0 : MaxReasonBytes);

    public static StatusPage Read(ref WireReader reader)
    {
        (long correlation, ulong boot, string? shortage) = (reader.Int64(), reader.UInt64(), OrNull(reader.String(MaxReasonBytes)));
        ImmutableArray<GroupStatus>.Builder groups = ImmutableArray.CreateBuilder<GroupStatus>(reader.Count(MinGroupBytes, MaxGroups));
        for (int left = groups.Capacity; left > 0; left--)
        {
            groups.Add(new GroupStatus(
                reader.Int32(),
                reader.String(FrameLimits.MaxNameBytes),
                reader.Int32(),
                reader.String(FrameLimits.MaxNameBytes),
                (GroupRole)reader.Byte(),
                OrNull(reader.String(FrameLimits.MaxNameBytes)),
                reader.Int64(),
                reader.Int64(),
                reader.Int64(),
                OrNull(reader.String(MaxReasonBytes)))
            {
                Version = reader.Int32(),
                OldestVersion = reader.Int32(),
            });
        }

        var page = new StatusPage(correlation, boot, shortage, [], reader.Bool())
        {
            FeatureLevel = new(reader.Int32(), reader.Int32(), OrNull(reader.String(MaxReasonBytes))),
            Notices = new(ReadTexts(ref reader), ReadTexts(ref reader)),
        };
        for (int index = 0; index < groups.Count; index++)
        {
            groups[index] = ReadDeploy(ref reader, groups[index]);
        }

        NodeNotices notices = reader.Remaining == 0 ? page.Notices : page.Notices with { Outboxes = reader.List(RingOutboxCodec.Read) };
        notices = reader.Remaining == 0 ? notices : notices with { Consumers = reader.List(ConsumerStatusCodec.Read) };
        if (reader.Remaining > 0)
        {
            notices = notices with { Backup = new(reader.Int64() is >= 0 and long age ? new TimeSpan(age) : null, reader.Bool()) };
        }

        return page with { Groups = groups.MoveToImmutable(), Notices = notices };
    }

    public override void Write(WireWriter writer)
    {
        writer.Int64(Correlation);
        writer.UInt64(Boot);
        writer.String(FrameLimits.Shorten(Shortage ?? "", MaxReasonBytes));
        writer.UInt32((uint)Groups.Length);
        foreach (GroupStatus group in Groups)
        {
            writer.Int32(group.Group);
            writer.String(group.Ring);
            writer.Int32(group.Partition);
            writer.String(group.Durability);
            writer.Byte((byte)group.Role);
            writer.String(group.Leader ?? "");
            writer.Int64(group.Decided);
            writer.Int64(group.Applied);
            writer.Int64(group.Snapshot);
            writer.String(FrameLimits.Shorten(group.Problem ?? "", MaxReasonBytes));
            writer.Int32(group.Version);
            writer.Int32(group.OldestVersion);
        }

        writer.Bool(HasMore);
        writer.Int32(FeatureLevel.Active);
        writer.Int32(FeatureLevel.Supported);
        writer.String(FrameLimits.Shorten(FeatureLevel.PendingReason ?? "", MaxReasonBytes));
        WriteTexts(writer, Notices.Findings);
        WriteTexts(writer, Notices.Warnings);
        WriteDeploys(writer);
        WriteOutboxes(writer, Notices);
        if (Notices.Backup is { } backup)
        {
            writer.Int64(backup.Age?.Ticks ?? -1);
            writer.Bool(backup.IsRunning);
        }
    }

    public override string? Invalid()
    {
        if (FeatureLevel is { Active: < FeatureLevels.Initial } or { Supported: < FeatureLevels.Initial })
        {
            return $"a feature level is below {FeatureLevels.Initial}";
        }

        int last = -1;
        foreach (GroupStatus group in Groups)
        {
            string? wrong = group.Group <= last ? $"the group {group.Group} comes behind {last}" : InvalidGroup(group);
            if (wrong is not null)
            {
                return wrong;
            }

            last = group.Group;
        }

        return HasMore && last is (-1 or int.MaxValue) ? "more groups are announced, but not where they begin" : null;
    }

    private static GroupStatus ReadDeploy(ref WireReader reader, GroupStatus group) => group with
    {
        Revision = OrNull(reader.String(MaxRevisionBytes)),
        BuildRevision = OrNull(reader.String(MaxRevisionBytes)),
        Deploy = (DeployState)reader.Byte(),
    };

    private void WriteDeploys(WireWriter writer)
    {
        foreach (GroupStatus group in Groups)
        {
            writer.String(group.Revision ?? "");
            writer.String(group.BuildRevision ?? "");
            writer.Byte((byte)group.Deploy);
        }
    }

    private static void WriteOutboxes(WireWriter writer, NodeNotices notices)
    {
        int room = MaxOutboxesBytes;
        if (!notices.Outboxes.IsEmpty || !notices.Consumers.IsEmpty || notices.Backup is not null)
        {
            writer.List<RingOutbox>([.. notices.Outboxes.TakeWhile(ring => Fits(ring.Write))], ring => ring.Write(writer));
        }

        if (!notices.Consumers.IsEmpty || notices.Backup is not null)
        {
            writer.List<DikeConsumerStatus>([.. notices.Consumers.TakeWhile(one => Fits(one.Write))], one => one.Write(writer));
        }

        bool Fits(Action<WireWriter> write) => (room -= Payloads.Encode(write).Length) >= 0;
    }

    private static ImmutableArray<string> ReadTexts(ref WireReader reader)
    {
        string[] texts = new string[reader.Count(sizeof(int), MaxNotices)];
        for (int index = 0; index < texts.Length; index++)
        {
            texts[index] = reader.String(MaxReasonBytes);
        }

        return [.. texts];
    }

    private static void WriteTexts(WireWriter writer, ImmutableArray<string> texts)
    {
        writer.Int32(Math.Min(texts.Length, MaxNotices));
        foreach (string text in texts.Take(MaxNotices))
        {
            writer.String(FrameLimits.Shorten(text, MaxReasonBytes));
        }
    }

    private static string? OrNull(string text) => text.Length == 0 ? null : text;

    private static string? InvalidGroup(GroupStatus group) =>
        group.Role > GroupRole.Halted ? $"the role {(int)group.Role} is unknown"
        : group.Deploy > DeployState.Refused ? $"the deploy state {(int)group.Deploy} is unknown"
        : group is { Partition: < 0 } or { Decided: < 0 } or { Applied: < 0 } or { Snapshot: < 0 } or { Version: < 0 } or { OldestVersion: < 0 } ? $"a number of group {group.Group} is negative"
        : FrameLimits.InvalidName(group.Ring, "ring name") ?? FrameLimits.InvalidName(group.Durability, "durability") ?? FrameLimits.InvalidName(group.Leader ?? "", "leader's name", mayBeEmpty: true);
}

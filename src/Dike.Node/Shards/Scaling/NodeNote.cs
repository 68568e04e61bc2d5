using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Planning;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>What a node with a cluster map tells its peers, when it changes and on each new link.</summary>
/// <param name="Claim">The sender.</param>
/// <param name="MapVersion">The version of its map.</param>
/// <param name="IsCurrent">Whether that map has all that was decided before the sender started.</param>
/// <param name="MayLead">False while it stops, its clock is off, or it awaits the floor of the feature levels.</param>
/// <param name="Groups">News of its replicas.</param>
internal sealed record NodeNote(NodeClaim Claim, long MapVersion, bool IsCurrent, bool MayLead, GroupNews Groups)
{
    /// <summary>The feature level that the cluster has logged, for nodes without a replica of the directory.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.Layout;

    /// <summary>Null unless its map has a split under way, which needs <see cref="FeatureLevels.Splits"/>.</summary>
    public SplitNews? Split { get; init; }

    /// <exception cref="InvalidFrameException">The body is no note.</exception>
    public static NodeNote Read(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        var note = new NodeNote(NodeClaim.Read(ref reader), reader.Int64(), reader.Bool(), reader.Bool(), GroupNews.Read(ref reader));
        if (reader.Remaining > 0)
        {
            note = reader.Int32() is > FeatureLevels.Layout and <= FeatureLevels.Newest and int level
                ? note with { FeatureLevel = level }
                : throw new InvalidFrameException("the feature level is out of range");
        }

        if (reader.Remaining > 0)
        {
            note = note with { Split = SplitNews.Read(ref reader) };
        }

        reader.End();
        return note;
    }

    public void Write(WireWriter writer)
    {
        Claim.Write(writer);
        writer.Int64(MapVersion);
        writer.Bool(IsCurrent);
        writer.Bool(MayLead);
        Groups.Write(writer);

        // A node may get a map with a split before it has heard of the level.
        int level = Split is null ? FeatureLevel : Math.Max(FeatureLevel, FeatureLevels.Splits);
        if (level > FeatureLevels.Layout)
        {
            writer.Int32(level);
        }

        Split?.Write(writer);
    }
}

/// <param name="Unready">The groups whose replica here could not serve as leader.</param>
/// <param name="Quiesced">The groups that it leads whose ring is being deleted and that have no open transaction.</param>
/// <param name="Observed">The groups that it leads in a later configuration than its map has.</param>
internal sealed record GroupNews(ImmutableArray<int> Unready, ImmutableArray<int> Quiesced, ImmutableArray<Observation> Observed)
{
    public static GroupNews None { get; } = new([], [], []);

    public static GroupNews Read(ref WireReader reader)
    {
        (ImmutableArray<int> unready, ImmutableArray<int> quiesced) = (ReadNumbers(ref reader), ReadNumbers(ref reader));
        var observed = new Observation[reader.Count(3 * sizeof(int))];
        for (int index = 0; index < observed.Length; index++)
        {
            (int group, uint configuration) = (reader.Int32(), reader.UInt32());
            var members = new PlacedReplica[reader.Count(sizeof(int) + sizeof(ulong), FrameLimits.MaxMembers)];
            for (int rank = 0; rank < members.Length; rank++)
            {
                members[rank] = new PlacedReplica(reader.String(FrameLimits.MaxNameBytes), reader.UInt64());
            }

            observed[index] = members.Length > 0 ? new(group, configuration, [.. members]) : throw new InvalidFrameException("a group has no member");
        }

        return new GroupNews(unready, quiesced, [.. observed]);
    }

    public void Write(WireWriter writer)
    {
        WriteNumbers(writer, Unready);
        WriteNumbers(writer, Quiesced);
        writer.Int32(Observed.Length);
        foreach (Observation seen in Observed)
        {
            writer.Int32(seen.Group);
            writer.UInt32(seen.Configuration);
            writer.Int32(seen.Members.Length);
            foreach (PlacedReplica member in seen.Members)
            {
                writer.String(member.Node);
                writer.UInt64(member.Incarnation);
            }
        }
    }

    private static ImmutableArray<int> ReadNumbers(ref WireReader reader)
    {
        int[] numbers = new int[reader.Count(sizeof(int))];
        for (int index = 0; index < numbers.Length; index++)
        {
            numbers[index] = reader.Int32();
        }

        return [.. numbers];
    }

    private static void WriteNumbers(WireWriter writer, ImmutableArray<int> numbers)
    {
        writer.Int32(numbers.Length);
        foreach (int number in numbers)
        {
            writer.Int32(number);
        }
    }
}

internal sealed record Observation(int Group, uint Configuration, ImmutableArray<PlacedReplica> Members);

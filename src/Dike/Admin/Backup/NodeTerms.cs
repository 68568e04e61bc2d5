using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>
/// What a node's settings and code mean for a backup or restore. It follows the <see cref="NodeBuild"/> when
/// <see cref="BackupAction.Describe"/> has a payload.
/// </summary>
/// <param name="Unsized">The rings that the node leaves to the restore.</param>
/// <param name="IdlePeriods">The <see cref="StateMachineAttribute.ExpireAfter"/> of the request's machines that have one, in ticks.</param>
internal sealed record NodeTerms(ImmutableArray<UnsizedRing> Unsized, ImmutableArray<(string Machine, long Ticks)> IdlePeriods)
{
    public static NodeTerms ReadAfterBuild(ref WireReader reader)
    {
        NodeBuild.Read(ref reader);
        if (reader.Remaining == 0)
        {
            return new NodeTerms([], []);
        }

        ImmutableArray<UnsizedRing> unsized = reader.List(UnsizedRing.Read);
        _ = reader.Bool();
        return new NodeTerms(unsized, reader.List(static (ref item) => (item.String(FrameLimits.MaxNameBytes), item.Int64())));
    }

    public void Write(WireWriter writer)
    {
        writer.List(Unsized, ring => ring.Write(writer));

        // A tool of 0.5 refuses a backup or restore with warnings only if the node asks for that.
        writer.Bool(true);
        writer.List(IdlePeriods, period =>
        {
            writer.String(period.Machine);
            writer.Int64(period.Ticks);
        });
    }
}

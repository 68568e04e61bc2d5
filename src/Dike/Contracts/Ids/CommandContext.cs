using System.IO.Hashing;
using System.Text;

namespace Dike;

// The ids that a command draws.
public sealed partial class CommandContext
{
    private long _draws;
    private long _secrets;
    private WorkOrigins? _effectIds;

    /// <summary>Null in a unit test, and below <see cref="Wire.FeatureLevels.KeyedIds"/>. GUIDs then come from <see cref="Random"/>.</summary>
    internal IdSecret? Secret { get; init; }

    /// <summary>The origin of the timer, message or result that runs this command. Null for a client's command, and for work without one.</summary>
    internal IdSecret? HeldOrigin { get; init; }

    /// <summary>What the origins of all that this command leaves derive from. Null without a <see cref="Secret"/>.</summary>
    internal IdSecret? Origin => field ??= HeldOrigin ?? Secret?.FreshOrigin(_seed, Index);

    /// <summary>
    /// A new GUID (version 4 layout), equal on every replica. No other command gets it, in any key, ring or restored cluster.
    /// It cannot be computed from other ids or from <see cref="Random"/>, so it may go into a link.
    /// </summary>
    /// <remarks>The GUIDs of a context from <see cref="ForTest"/> follow from its seed and index alone.</remarks>
    /// <returns>122 bits of a keyed hash, whose key only the group's log holds.</returns>
    /// <exception cref="InvalidOperationException">The command has already been applied.</exception>
    public Guid NewGuid()
    {
        if (Secret is null)
        {
            return IdSecret.ToGuid(new UInt128(Random.NextUInt64(), Random.NextUInt64()));
        }

        if (_frozen)
        {
            throw new InvalidOperationException("The command has been applied: call NewGuid() in the handler, and capture the value.");
        }

        return Secret.DrawGuid(_seed, Index, _draws++);
    }

    /// <summary>A secret for the ids of a workflow's round, or null if this command has none.</summary>
    /// <remarks>A held command gets the same again after a restore, even if it then starts the workflow with another input.</remarks>
    internal IdSecret? NewSecret() => Origin?.DrawSecret(0, 0, _secrets++);

    /// <summary>An id in the layout of version 4 that follows from its origin, and from the secret if there is one.</summary>
    internal static Guid IdFrom(string origin, IdSecret? secret) =>
        secret?.GuidOf(origin) ?? IdSecret.ToGuid(XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(origin)));
}

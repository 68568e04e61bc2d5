using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Work on <c>dike.unique</c> that takes several calls. The node's client does all of it, and the group hears only of its end.</summary>
/// <param name="Group">The group that wants it done.</param>
/// <param name="Machine">Its machine.</param>
internal abstract record UniqueCall(GroupDescription Group, string Machine)
    : GroupCall(new GroupAddress(UniqueContract.Name, UniqueContract.Name, "*"))
{
    public sealed override ReadOnlyMemory<byte> Encode() => throw new InvalidOperationException($"{GetType().Name} is no single call.");
}

/// <summary>Claims the values of a prepared transaction. It ends done, with the rejection for its caller, or aborted.</summary>
internal sealed record ClaimCall(GroupDescription Group, string Machine, Replicated.TransactionId Id) : UniqueCall(Group, Machine)
{
    /// <summary>What the coordinator's own part gains.</summary>
    public required ImmutableArray<UniqueValue> Gained { get; init; }

    /// <summary>The participants whose votes have said that they gain values.</summary>
    public required ImmutableArray<GroupAddress> Gainers { get; init; }
}

/// <summary>Claims the values of the next keys of the group. Its value is a <see cref="BackfillPage"/>.</summary>
internal sealed record BackfillCall(GroupDescription Group, string Machine, UniqueRule Rule, string After) : UniqueCall(Group, Machine);

/// <summary>Looks for the values that several keys of the ring hold. Its message is the warning, and empty without any.</summary>
internal sealed record AuditCall(GroupDescription Group, string Machine, UniqueRule Rule) : UniqueCall(Group, Machine);

/// <summary>Removes the claims of values that keys of the group have lost.</summary>
internal sealed record ReleaseCall(GroupDescription Group, string Machine, UniqueValue[] Values) : UniqueCall(Group, Machine);

/// <summary>For a group of <c>dike.unique</c>: removes what is out of date among its next keys. Its message is the last of them, or empty.</summary>
internal sealed record SweepCall(GroupDescription Group, string After) : UniqueCall(Group, UniqueContract.Name);

/// <param name="Last">The key after which the next page begins, or empty at the end.</param>
/// <param name="Values">How many values the page had.</param>
/// <param name="HasDuplicates">Whether several keys may hold one of them.</param>
internal sealed record BackfillPage(string Last, int Values, bool HasDuplicates)
{
    public static BackfillPage Read(ref WireReader reader) => new(reader.String(KeyRing.MaxKeyBytes), reader.Int32(), reader.Bool());

    public void Write(WireWriter writer)
    {
        writer.String(Last);
        writer.Int32(Values);
        writer.Bool(HasDuplicates);
    }
}

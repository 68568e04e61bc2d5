using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The unique values that keys gain and lose when they go from one state to another.</summary>
internal sealed record UniqueChanges(ImmutableArray<UniqueValue> Gained, ImmutableArray<UniqueValue> Lost)
{
    public static UniqueChanges None { get; } = new([], []);

    /// <summary>The feature level at which <see cref="Of"/> has found them.</summary>
    private int Level { get; init; }

    /// <param name="rules">The machine's rules.</param>
    /// <param name="level">The group's feature level.</param>
    /// <param name="key">The key.</param>
    /// <param name="before">The members that the rules name, or null without a state.</param>
    /// <param name="after">Likewise.</param>
    public static UniqueChanges Between(UniqueRule[] rules, int level, string key, object?[]? before, object?[]? after)
    {
        UniqueChanges changes = None;
        int first = 0;
        foreach (UniqueRule rule in rules)
        {
            Range members = first..(first + rule.Members.Length);
            first += rule.Members.Length;
            if (before is not null && after is not null && before.AsSpan(members).SequenceEqual(after.AsSpan(members)))
            {
                continue;
            }

            string? old = before is null ? null : rule.At(level).HashOf(before.AsSpan(members));
            string? now = after is null ? null : rule.At(level).HashOf(after.AsSpan(members));
            if (old != now)
            {
                changes = new(
                    now is null ? changes.Gained : changes.Gained.Add(UniqueValue.Of(key, rule.For(after.AsSpan(members)), now)),
                    old is null ? changes.Lost : changes.Lost.Add(UniqueValue.Of(key, rule, old)));
            }
        }

        return changes;
    }

    /// <summary>What a commit would change. Call it only before that commit.</summary>
    public static UniqueChanges Of(PreparedWrites effects, MachineType type, StateTable states, int level)
    {
        if (!type.HasUniqueRules)
        {
            return None;
        }

        // The keys are locked, so the answer holds until the decision, unless the level rises.
        if (effects.Unique?.Level != level)
        {
            UniqueChanges[] all =
            [
                .. effects.Changes.Select(change => Between(
                    type.Contract.UniqueRules,
                    level,
                    change.Key,
                    type.ReadUniqueMembers(states.Find(change.Key, caches: false)),
                    type.ReadUniqueMembers(change.Machine))),
            ];
            effects.Unique = new([.. all.SelectMany(one => one.Gained)], [.. all.SelectMany(one => one.Lost)]) { Level = level };
        }

        return effects.Unique!;
    }
}

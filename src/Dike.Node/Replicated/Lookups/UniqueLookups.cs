using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Which unique values the keys of a group hold, and whether those have their claims.</summary>
internal static class UniqueLookups
{
    public static UniqueHolding HoldingOf(string key, UniqueRule? rule, string hash, RecordTable tables, KeyExpiry? expiry, long utcTicks)
    {
        if (rule is null)
        {
            return new(HasRule: false, Holds: false, WillHold: false, "", IsInDoubt: false);
        }

        bool holds = HashOf(tables.States.Find(key, caches: false), rule, tables) == hash;
        if (tables.Transactions.HolderOf(key) is { } holder)
        {
            object? next = holder.Effects!.Changes.First(change => change.Key == key).Machine;
            return new(HasRule: true, holds, HashOf(next, rule, tables) == hash, holder.Id.Stamp, holder.IsInDoubt);
        }

        // Queries no longer show an expired key, but only its timer makes that final.
        bool isExpired = holds && expiry?.IsGone(key, utcTicks) == true;
        return new(HasRule: true, holds, holds && !isExpired, "", isExpired);
    }

    /// <summary>Whether every value of the partition's keys has a claim in that <see cref="UniqueQuestion.Registry"/>.</summary>
    public static bool IsClaimed(UniqueRule rule, int registry, RecordTable tables) =>
        tables.States.Count == 0 || HasEndedBackfill(rule, registry, tables);

    /// <summary>The backfill of a wide rule has claimed the values of the narrow one too.</summary>
    public static bool HasEndedBackfill(UniqueRule rule, int registry, RecordTable table) =>
        table.ClaimedRules.GetValueOrDefault(rule.Id)?.Registry == registry
        || table.ClaimedRules.GetValueOrDefault(rule.At(table.Level).Id)?.Registry == registry;

    public static string? HashOf(object? machine, UniqueRule rule, RecordTable tables)
    {
        if (tables.Type.ReadUniqueMembers(machine) is not { } members)
        {
            return null;
        }

        int first = tables.Contract.UniqueRules.TakeWhile(earlier => earlier != rule.Narrow).Sum(earlier => earlier.Members.Length);
        return rule.At(tables.Level).HashOf(members.AsSpan(first, rule.Members.Length));
    }
}

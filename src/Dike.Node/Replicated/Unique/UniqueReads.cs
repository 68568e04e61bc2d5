using System.Buffers;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Answers a <see cref="UniqueQuestion"/>, in the bytes that <see cref="UniqueTopic"/> describes.</summary>
internal static class UniqueReads
{
    public static StoredResult Run(UniqueQuestion question, string key, AppliedRing applier, long utcTicks)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        UniqueRule? rule = Array.Find(applier.Contract.UniqueRules, one => one.Name == question.Rule);
        try
        {
            switch (question.Topic)
            {
                case UniqueTopic.Holding:
                    HoldingOf(key, rule, question.Hash, applier, utcTicks).Write(writer);
                    break;
                case UniqueTopic.Progress:
                    writer.String(DelayOf(question, rule, applier));
                    break;
                case UniqueTopic.Values when rule is null:
                    return StoredResult.NotYet(applier.Applied, "its build does not declare the unique rule");
                case UniqueTopic.Values:
                    WriteValues(question, rule, applier, writer);
                    break;
                default:
                    WriteGains(question.Stamp, key, applier, writer);
                    break;
            }
        }
        catch (GroupHaltedException unreadable) when (unreadable.InnerException is { } cause)
        {
            // A state that cannot be imported must not halt one replica after another, as the client asks them in turn.
            return StoredResult.Failed(applier.Applied, cause);
        }

        return StoredResult.Done(applier.Applied, output.WrittenMemory);
    }

    public static UniqueHolding HoldingOf(string key, UniqueRule? rule, string hash, AppliedRing applier, long utcTicks)
    {
        if (rule is null)
        {
            return new(HasRule: false, Holds: false, WillHold: false, "", IsInDoubt: false);
        }

        bool holds = HashOf(applier.States.Find(key, caches: false), rule, applier) == hash;
        if (applier.Transactions.HolderOf(key) is { } holder)
        {
            object? next = holder.Effects!.Changes.First(change => change.Key == key).Machine;
            return new(HasRule: true, holds, HashOf(next, rule, applier) == hash, holder.Id.Stamp, holder.IsInDoubt);
        }

        // Queries no longer show an expired key, but only its timer makes that final.
        bool isExpired = holds && applier.IsGone(key, utcTicks);
        return new(HasRule: true, holds, holds && !isExpired, "", isExpired);
    }

    /// <summary>Whether every value of the partition's keys has a claim in that <see cref="UniqueQuestion.Registry"/>.</summary>
    public static bool IsClaimed(UniqueRule rule, int registry, AppliedRing applier) =>
        applier.States.Count == 0 || HasEndedBackfill(rule, registry, applier.Tables);

    /// <summary>The backfill of a wide rule has claimed the values of the narrow one too.</summary>
    public static bool HasEndedBackfill(UniqueRule rule, int registry, RecordTable table) =>
        table.ClaimedRules.GetValueOrDefault(rule.Id)?.Registry == registry
        || table.ClaimedRules.GetValueOrDefault(rule.At(table.Level).Id)?.Registry == registry;

    private static string? HashOf(object? machine, UniqueRule rule, AppliedRing applier)
    {
        if (applier.Type.ReadUniqueMembers(machine) is not { } members)
        {
            return null;
        }

        int first = applier.Contract.UniqueRules.TakeWhile(earlier => earlier != rule.Narrow).Sum(earlier => earlier.Members.Length);
        return rule.At(applier.Tables.Level).HashOf(members.AsSpan(first, rule.Members.Length));
    }

    private static string DelayOf(UniqueQuestion question, UniqueRule? rule, AppliedRing applier)
    {
        if (rule is null)
        {
            return "runs a build without the rule";
        }

        if (UniqueRule.Find([rule], question.RuleId) is not { } asked)
        {
            return UniqueQuestion.OtherRule;
        }

        return IsClaimed(asked, question.Registry, applier) ? "" : "is still claiming the values of its keys; see 'dike status'";
    }

    private static void WriteValues(UniqueQuestion question, UniqueRule rule, AppliedRing applier, WireWriter writer)
    {
        List<UniqueValue> values = [];
        long importLimit = applier.States.ImportedBytes + Scans.ImportBytes;
        string last = "";
        foreach ((int count, string key) in applier.States.KeysBehind(question.After.Length > 0 ? question.After : null).Index())
        {
            string? hash = HashOf(applier.States.Find(key, caches: false), rule, applier);
            if (hash is not null && (question.Hash.Length == 0 || hash == question.Hash))
            {
                values.Add(UniqueValue.Of(key, rule, hash));
            }

            if (count + 1 >= Scans.PageKeys / 4 || applier.States.ImportedBytes >= importLimit)
            {
                last = key;
                break;
            }
        }

        writer.List([.. values], value => value.Write(writer));
        writer.String(last);
    }

    private static void WriteGains(string stamp, string key, AppliedRing applier, WireWriter writer)
    {
        TransactionEffects? effects = applier.Transactions.HolderOf(key) is { } holder && holder.Id.Stamp == stamp ? holder.Effects : null;
        ImmutableArray<UniqueValue> gained = effects is null ? [] : UniqueChanges.Of(effects, applier).Gained;
        writer.Bool(effects is not null);
        writer.List(gained, value => value.Write(writer));
    }
}

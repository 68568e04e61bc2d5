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
                    UniqueLookups.HoldingOf(key, rule, question.Hash, applier.Tables, applier.Expiry, utcTicks).Write(writer);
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

        return UniqueLookups.IsClaimed(asked, question.Registry, applier.Tables) ? "" : "is still claiming the values of its keys; see 'dike status'";
    }

    private static void WriteValues(UniqueQuestion question, UniqueRule rule, AppliedRing applier, WireWriter writer)
    {
        List<UniqueValue> values = [];
        long importLimit = applier.States.ImportedBytes + Scans.ImportBytes;
        string last = "";
        foreach ((int count, string key) in applier.States.KeysBehind(question.After.Length > 0 ? question.After : null).Index())
        {
            string? hash = UniqueLookups.HashOf(applier.States.Find(key, caches: false), rule, applier.Tables);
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
        PreparedWrites? effects = applier.Transactions.HolderOf(key) is { } holder && holder.Id.Stamp == stamp ? holder.Effects : null;
        ImmutableArray<UniqueValue> gained = effects is null ? [] : applier.Tables.UniqueChangesOf(effects).Gained;
        writer.Bool(effects is not null);
        writer.List(gained, value => value.Write(writer));
    }
}

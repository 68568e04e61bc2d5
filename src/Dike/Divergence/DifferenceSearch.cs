using Dike.Migration;

namespace Dike.Divergence;

/// <summary>Finds the key and member in which two replicas differ. A halted one lags, so only states of a common slot prove a difference.</summary>
internal sealed class DifferenceSearch(string machine, EvidenceReader one, EvidenceReader other)
{
    private string Subject => $"{machine} differs between {one.Node} and {other.Node}";

    /// <summary>Compares the first node with each of the others until a result is certain. Null if none could be compared.</summary>
    public static async Task<StateDifference?> RunAsync(string machine, IReadOnlyList<string> nodes, AskReplica ask)
    {
        StateDifference? best = null;
        for (int index = 1; index < nodes.Count && best is not { IsCertain: true }; index++)
        {
            var search = new DifferenceSearch(machine, new EvidenceReader(nodes[0], ask), new EvidenceReader(nodes[index], ask));
            StateDifference? found = await search.RunAsync().ConfigureAwait(false);
            best = found is { IsCertain: true } || best?.Key is null ? found ?? best : best;
        }

        return best;
    }

    private async Task<StateDifference?> RunAsync()
    {
        (KeyHash One, KeyHash Other)? first = null;
        int candidates = 0;
        while (await one.TryFillAsync().ConfigureAwait(false) && await other.TryFillAsync().ConfigureAwait(false))
        {
            if (NextKey() is not { } key)
            {
                return first is var (own, theirs) ? await DescribeAsync(own, theirs, candidates).ConfigureAwait(false) : OutsideKeys();
            }

            (KeyHash left, KeyHash right) = (one.Take(key), other.Take(key));
            if (left.Hash != right.Hash)
            {
                if (left.SharesSlotWith(right))
                {
                    return await DescribeAsync(left, right, candidates: 0).ConfigureAwait(false);
                }

                (first, candidates) = (first ?? (left, right), candidates + 1);
            }
        }

        return null;
    }

    private string? NextKey() => other.Next is null || (one.Next is { } key && string.CompareOrdinal(key, other.Next) < 0) ? one.Next : other.Next;

    private async Task<StateDifference> DescribeAsync(KeyHash left, KeyHash right, int candidates)
    {
        string? lacking = left.Hash == KeyHash.Absent ? one.Node : right.Hash == KeyHash.Absent ? other.Node : null;
        string? member = lacking is null ? await FindMemberAsync(left, right).ConfigureAwait(false) : null;
        string key = left.Key.Length == 0 ? "the partition's state" : $"key '{PlainText.Escape(ErrorText.ShortKey(left.Key))}'";
        string place = lacking is not null ? $", which {lacking} lacks" : member is null ? "" : $", first at {member}";
        string doubt = candidates == 0
            ? ""
            : $" These states are of slots {left.To} and {right.To}, so a command in between may explain that. Such keys: {candidates}.";
        return Result($"{Subject} in {key}{place}.{doubt}") with { Key = left.Key, Member = member, IsCertain = candidates == 0 };
    }

    private async Task<string?> FindMemberAsync(KeyHash left, KeyHash right)
    {
        (string schema, byte[] state) = await one.ReadStateAsync(left).ConfigureAwait(false);
        (_, byte[] otherState) = await other.ReadStateAsync(right).ConfigureAwait(false);
        return StateDiff.FirstMember(MachineSchema.Parse(schema, machine), state, otherState);
    }

    private StateDifference OutsideKeys() => Result(
        $"{Subject}, but their keys have equal states now. A reply, timer or ticket differed, or a state that has been replaced since.");

    private StateDifference Result(string description) =>
        new() { Machine = machine, Node = one.Node, OtherNode = other.Node, Description = description };
}

namespace Dike.Testing.Workloads;

/// <summary>A command of a <see cref="Hamper"/>, and the index whose look-ups are checked after it, or -1.</summary>
internal sealed record PackerStep(string Key, HamperVerb Verb, string Word, string Other, int Index);

/// <summary>Changes hampers between look-ups, and compares those with the states. A difference rejects the procedure.</summary>
[StateMachine]
internal sealed partial class Packer
{
    public const string UndoneCode = "undone";

    private const int Indexes = 11;
    private const string Words = "abcde";

    /// <summary>Most scripts keep to a few indexes, because the first use of one packs all keys.</summary>
    public static PackerStep[] Draw(Func<int, int> next, int steps)
    {
        int[] indexes = [-1, next(Indexes), next(Indexes), next(Indexes)];
        return [.. Enumerable.Range(0, steps).Select(_ => new PackerStep(
            next(4) == 0 ? "h1" : "h0", (HamperVerb)next((int)HamperVerb.Forget + 1), Word(), Word(), indexes[next(indexes.Length)]))];

        string Word() => Words[next(Words.Length)].ToString();
    }

    [Procedure]
    private static void Pack(PackerStep[] script, bool isUndone, ProcedureContext call)
    {
        foreach (PackerStep step in script)
        {
            call.Hamper(step.Key).Do(step.Verb, step.Word, step.Other);
            if (step.Index >= 0)
            {
                Check(call, step.Index, step.Word);
            }
        }

        if (isUndone)
        {
            call.Reject(UndoneCode, "as it was told");
        }
    }

    [Procedure(ReadOnly = true)]
    private static int Inspect(ProcedureContext call)
    {
        for (int check = 0; check < Indexes * Words.Length; check++)
        {
            Check(call, check % Indexes, Words[check / Indexes].ToString());
        }

        return call.Hamper("h0").Size();
    }

    private static void Check(ProcedureContext call, int index, string word)
    {
        var hampers = call.HamperPartitions();
        if (index == Indexes - 1)
        {
            int size = call.Hamper("h0").Size();
            Require(call, hampers.BySize(size), key => call.Hamper(key).Size() == size, "a count");
            Require(call, hampers.BySize().And(hampers.ByVote(word)), key => Values(call, key, 3).Contains(word), "a filter on items");
            Require(call, hampers.ByVote().And(hampers.BySize(size)), key => call.Hamper(key).Size() == size, "a filter on a count");
            return;
        }

        if (index == Indexes - 2)
        {
            string owner = Values(call, "h0", index)[0]!;
            Require(call, hampers.ByOwner(owner), key => Values(call, key, index)[0] == owner, "a leading member");
            Require(call, hampers.ByOwner(owner, word), key => Values(call, key, index)[0] == owner && Values(call, key, 6).Contains(word), "both");
            return;
        }

        IEnumerable<string>[] found = LookUps(call, index, word, none: null);
        Require(call, found[0], key => Values(call, key, index).Contains(word), "an item");
        Require(call, found[1], key => Values(call, key, index).DefaultIfEmpty().Contains(null), "the null item");
        Require(call, found[2], key => Values(call, key, index).Any(value => string.CompareOrdinal(value, word) >= 0), "a range");
        Require(call, found[3], _ => true, "the descending order");
    }

    private static IEnumerable<string>[] LookUps(ProcedureContext call, int index, string word, string? none)
    {
        var all = call.HamperPartitions();
        return index switch
        {
            0 => [all.ByTag(word), all.ByTag(none), all.ByTag().From(word), all.ByTag().Descending()],
            1 => [all.ByProduct(word), all.ByProduct(none), all.ByProduct().From(word), all.ByProduct().Descending()],
            2 => [all.ByVoter(word), all.ByVoter(none), all.ByVoter().From(word), all.ByVoter().Descending()],
            3 => [all.ByVote(word), all.ByVote(none), all.ByVote().From(word), all.ByVote().Descending()],
            4 => [all.ByPriced(word), all.ByPriced(none), all.ByPriced().From(word), all.ByPriced().Descending()],
            5 => [all.ByPrice(word), all.ByPrice(none), all.ByPrice().From(word), all.ByPrice().Descending()],
            6 => [all.ByRank(word), all.ByRank(none), all.ByRank().From(word), all.ByRank().Descending()],
            7 => [all.ByQueued(word), all.ByQueued(none), all.ByQueued().From(word), all.ByQueued().Descending()],
            _ => [all.ByNote(word), all.ByNote(none), all.ByNote().From(word), all.ByNote().Descending()],
        };
    }

    private static string?[] Values(ProcedureContext call, string key, int index) => call.Hamper(key).Values(index);

    private static void Require(ProcedureContext call, IEnumerable<string> found, Func<string, bool> matches, string what)
    {
        string[] keys = ["h0", "h1"];
        string actual = string.Join(' ', found.Order(StringComparer.Ordinal));
        string expected = string.Join(' ', keys.Where(key => call.Hamper(key).Exists && matches(key)));
        if (actual != expected)
        {
            call.Reject(Clerk.BrokenCode, $"the look-up of {what} finds [{actual}], and the states have [{expected}]");
        }
    }
}

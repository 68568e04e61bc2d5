namespace Dike.Testing.Tests.Indexes;

internal sealed record Line(string? Product, int Count);

internal sealed record Draft(string Author, int At, string?[]? Tags = null, int[]? Fans = null, Line?[]? Lines = null, bool IsHidden = false);

[StateMachine]
[StateIndex("ByTag", nameof(_tags), nameof(_at), IgnoreCase = [nameof(_tags)])]
[StateIndex("ByAuthor", nameof(_author), nameof(_at))]
[StateIndex("ByAuthorsFan", nameof(_author), nameof(_fans))]
[StateIndex("ByFans", "_fans.Count")]
[StateIndex("ByVoter", "_votes.Keys"), StateIndex("ByVote", "_votes.Values")]
[StateIndex("ByProduct", "_lines[].Product")]
internal sealed partial class Post
{
    private readonly StateSet<int> _fans = [];
    private readonly Dictionary<int, Stage> _votes = [];
    private string _author = "";
    private int _at;
    private string?[]? _tags;
    private List<Line?> _lines = [];
    private bool _isHidden;

    public static Stage VoteOf(int fan) => (Stage)((fan % 3) - 1);

    [Command]
    public Reply Set(Draft draft, bool rejects = false)
    {
        _author = draft.Author;
        _at = draft.At;
        _tags = draft.Tags;
        _lines = [.. draft.Lines ?? []];
        _isHidden = draft.IsHidden;
        _fans.Clear();
        _votes.Clear();
        foreach (int fan in draft.Fans ?? [])
        {
            _fans.Add(fan);
            _votes[fan] = VoteOf(fan);
        }

        return rejects ? Reply.Reject("asked") : Reply.Done;
    }

    [Command]
    public void Delete(CommandContext context) => context.Forget();

    [Query]
    public Reply<int> At() => _isHidden ? Reply.Reject("hidden") : _at;

    [Query]
    public int Since(int least) => _at >= least ? _at : throw new InvalidOperationException("The query has run for a skipped key.");

    [Query]
    public string Padded(int length) => _author.PadRight(length);
}

/// <summary>Puts a new member at the front of an index, and adds an index on a new collection.</summary>
[StateMachine("Wallet"), StateIndex("BySpent", nameof(_tier), nameof(_spent)), StateIndex("ByTag", nameof(_tags))]
internal sealed partial class TieredWallet
{
    private int _spent;
    private string _tier = "basic";
    private List<string> _tags = ["new"];

    [Command]
    public long Pay(int amount) => _spent += amount + 1;

    [Command]
    public void Grade(string tier) => (_tier, _tags) = (tier, [tier]);

    [Query]
    public long Spent() => _spent;
}

[StateMachine("Wallet"), StateIndex("BySpent", nameof(_total))]
internal sealed partial class RenamedIndexedWallet
{
    [RenamedFrom("_spent")]
    private int _total;

    [Command]
    public long Pay(int amount) => _total += amount + 1;

    [Query]
    public long Spent() => _total;
}

[StateMachine("Wallet"), StateIndex("BySpent", nameof(_spent))]
internal sealed partial class ConvertedIndexedWallet
{
    private decimal _spent;

    [Command]
    public long Pay(int amount) => (long)(100 * (_spent += (amount + 1) / 100m));

    [Query]
    public long Spent() => (long)(100 * _spent);

    [Migrate(nameof(_spent))]
    private static decimal ToEuros(int cents) => cents / 100m;
}

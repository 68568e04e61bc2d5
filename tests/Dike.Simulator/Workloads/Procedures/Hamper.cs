namespace Dike.Testing.Workloads;

internal sealed class HamperLine
{
    public string? Product { get; set; }
}

internal enum HamperVerb
{
    Tag,
    Untag,
    ClearTags,
    TagMany,
    AddLine,
    EditLine,
    RemoveLine,
    Vote,
    Unvote,
    Price,
    Unprice,
    Rank,
    Queue,
    Note,
    Own,
    Forget,
}

/// <summary>Has an index on each kind of collection. Its padding makes it a large key, even if those are empty.</summary>
[StateMachine]
[StateIndex("ByTag", nameof(_tags), IgnoreCase = [nameof(_tags)])]
[StateIndex("ByProduct", "_lines[].Product")]
[StateIndex("ByVoter", "_votes.Keys")]
[StateIndex("ByVote", "_votes.Values")]
[StateIndex("ByPriced", "_prices.Keys")]
[StateIndex("ByPrice", "_prices.Values")]
[StateIndex("ByRank", nameof(_ranks))]
[StateIndex("ByQueued", nameof(_queue))]
[StateIndex("ByNote", nameof(_notes))]
[StateIndex("ByOwner", nameof(_owner), nameof(_ranks), "_lines.Count")]
[StateIndex("BySize", "_tags.Count")]
internal sealed partial class Hamper
{
    private readonly StateSet<string> _tags = new();
    private readonly List<string> _notes = [];
    private readonly StateList<HamperLine> _lines = new();
    private readonly StateDictionary<string, string> _votes = new();
    private readonly StateSortedDictionary<string, string> _prices = new();
    private readonly StateSortedSet<string> _ranks = new();
    private readonly StateQueue<string> _queue = new();
    private string _owner = "";
    private string _padding = "";

    [Command]
    public void Do(HamperVerb verb, string word, string other, CommandContext context)
    {
        _padding = new string('x', 1_100);
        switch (verb)
        {
            case HamperVerb.Tag:
                _tags.Add(word == other ? word.ToUpperInvariant() : word);
                break;
            case HamperVerb.Untag:
                _tags.Remove(word);
                break;
            case HamperVerb.ClearTags:
                _tags.Clear();
                break;
            case HamperVerb.TagMany when word == other:
                _tags.UnionWith(Enumerable.Range(0, 300).Select(number => FormattableString.Invariant($"{word}{number}")));
                break;
            case HamperVerb.AddLine or HamperVerb.EditLine or HamperVerb.RemoveLine:
                ChangeLines(verb, word == other ? null : word);
                break;
            case HamperVerb.Vote or HamperVerb.Price:
                (verb == HamperVerb.Vote ? (IDictionary<string, string>)_votes : _prices)[word] = other;
                break;
            case HamperVerb.Unvote:
                _votes.Remove(word);
                break;
            case HamperVerb.Unprice:
                _prices.Remove(word);
                break;
            case HamperVerb.Rank when !_ranks.Remove(word):
                _ranks.Add(word);
                break;
            case HamperVerb.Queue when _queue.Count > 2 || (word == other && _queue.Count > 0):
                _queue.Dequeue();
                break;
            case HamperVerb.Queue:
                _queue.Enqueue(word);
                break;
            case HamperVerb.Note when !_notes.Remove(word):
                _notes.Add(word);
                break;
            case HamperVerb.Own:
                _owner = word;
                break;
            case HamperVerb.Forget when word == other:
                context.Forget();
                break;
        }
    }

    /// <summary>The values of the index at a place in the order of their declarations. An empty collection has none.</summary>
    [Query]
    public string?[] Values(int index) => index switch
    {
        0 => [.. _tags.Select(tag => tag.Length == 1 ? ((char)(tag[0] | ' ')).ToString() : tag)],
        1 => [.. _lines.Select(line => line.Product)],
        2 => [.. _votes.Keys],
        3 => [.. _votes.Values],
        4 => [.. _prices.Keys],
        5 => [.. _prices.Values],
        6 => [.. _ranks],
        7 => [.. _queue],
        8 => [.. _notes],
        _ => [_owner],
    };

    [Query]
    public int Size() => _padding.Length == 0 ? 0 : _tags.Count;

    private void ChangeLines(HamperVerb verb, string? product)
    {
        if (_lines.Count == 0 || (verb == HamperVerb.AddLine && _lines.Count < 4))
        {
            _lines.Add(new HamperLine { Product = product });
        }
        else if (verb == HamperVerb.EditLine)
        {
            _lines[^1].Product = product;
        }
        else
        {
            _lines.RemoveAt(0);
        }
    }
}

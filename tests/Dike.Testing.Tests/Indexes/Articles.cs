namespace Dike.Testing.Tests.Indexes;

internal abstract class ArticleBase
{
    private string[] _tags = [];
    private string _title = "";

    public static string[] Tags(int count, string prefix = "Tag") => [.. Enumerable.Range(0, count).Select(number => $"{prefix}{number}")];

    [Command]
    public void Post(string title, string[] tags) => (_title, _tags) = (title, tags);

    [Command]
    public void Retitle(string title) => _title = title;

    [Query]
    public (int Title, int Tags) Sizes() => (_title.Length, _tags.Length);
}

[StateMachine, StateIndex("ByTag", "_tags", "_title", IgnoreCase = ["_tags"]), StateIndex("ByTitle", "_title", "_tags")]
internal sealed partial class Article : ArticleBase;

[StateMachine(nameof(Article), ClientName = nameof(BareArticle))]
internal sealed partial class BareArticle : ArticleBase;

/// <summary>Its change log rolls it back.</summary>
[StateMachine, StateIndex("ByFan", nameof(_fans))]
internal sealed partial class Idol
{
    private readonly StateSet<int> _fans = [];

    [Command]
    public int Gain(int count)
    {
        for (; count > 0; count--)
        {
            _fans.Add(_fans.Count);
        }

        return _fans.Count;
    }
}

/// <summary>Its fields roll it back, and generated code cannot count its items.</summary>
[StateMachine, StateIndex("ByFan", nameof(_fans))]
internal sealed partial class FrozenIdol
{
    private System.Collections.Immutable.ImmutableStack<int> _fans = [];
    private int _count;

    [Command]
    public int Gain(int count)
    {
        for (; count > 0; count--)
        {
            _fans = _fans.Push(_count++);
        }

        return _count;
    }
}

[StateMachine, StateIndex("ByPrice", nameof(_price))]
internal sealed partial class Ware
{
    private int _price;

    [Command]
    public void Set(int price) => _price = price;

    [Query]
    public Reply<int> Price() => _price == 0 ? Reply.Reject("free") : _price;
}

namespace Dike.Benchmarks.Indexes;

internal sealed record Headline(string Title, string Author, long PostedAt);

/// <summary>A blog's article, like a row of the table <c>article</c> with its rows in <c>article_tag</c>.</summary>
[StateMachine]
[StateIndex("ByTag", nameof(_tags), nameof(_postedAt))]
[StateIndex("ByAuthor", nameof(_author), nameof(_postedAt))]
internal sealed partial class Article
{
    private string _title = "";
    private string _author = "";
    private long _postedAt;
    private string[] _tags = [];

    [Command]
    public void Post(Headline headline, string[] tags)
    {
        (_title, _author, _postedAt) = headline;
        _tags = [.. tags];
    }

    [Query]
    public Headline Read() => new(_title, _author, _postedAt);
}

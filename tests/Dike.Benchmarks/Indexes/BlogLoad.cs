using System.Collections.Immutable;

namespace Dike.Benchmarks.Indexes;

/// <summary>Posts and lists the articles of a blog, with the same data and pages on Dike and PostgreSQL.</summary>
internal static class BlogLoad
{
    public const int Articles = 20_000;

    private const int PageSize = 20;
    private const int Authors = 1_000;
    private const int Followed = 100;
    private const int Tags = 100;
    private const int TagsEach = 3;

    /// <summary>Scatters the authors over time.</summary>
    private const int AuthorStride = 7_919;

    private const int TagStride = 37;

    private static readonly string[] AuthorNames = [.. Enumerable.Range(0, 2 * Authors).Select(number => $"author-{number % Authors}")];

    /// <summary>The indexes cover both pages, so PostgreSQL reads no table.</summary>
    public static ImmutableArray<string> Schema(int articles) =>
    [
        $"""
        create table article as select 'account-' || n slug, 'The title of article ' || n title,
        ('author-' || n * {AuthorStride} % {Authors}) collate "C" author, n::bigint posted_at from generate_series(0, {articles - 1}) n
        """,
        $"""
        create table article_tag as select ('tag-' || (posted_at + {TagStride} * place) % {Tags}) collate "C" tag, posted_at
        from article, generate_series(0, {TagsEach - 1}) place
        """,
        "create unique index on article(posted_at) include (slug, title, author)",
        "create index on article(author, posted_at) include (slug, title)",
        "create index on article_tag(tag, posted_at)",
        $"""
        create table follows as select reader, array(select ('author-' || (reader + n) % {Authors}) collate "C"
        from generate_series(0, {Followed - 1}) n) authors from generate_series(0, {Authors - 1}) reader
        """,
        "create unique index on follows(reader)",
        "vacuum analyze article, article_tag, follows",
    ];

    public static string TagScript => $"""
        \set t random(0, {Tags - 1})
        select slug, title, author, posted_at, (select count(*) from article_tag where tag = 'tag-' || :t::text)
        from article_tag join article using (posted_at) where tag = 'tag-' || :t::text order by posted_at desc limit {PageSize}

        """;

    /// <summary>
    /// pgbench has no arrays, so the list of authors comes from one row. "is true" makes PostgreSQL filter the newest articles by a hash table,
    /// which is several times faster than a join, an array parameter or a lateral subquery.
    /// </summary>
    public static string FeedScript => $"""
        \set r random(0, {Authors - 1})
        select slug, title, author, posted_at from article
        where (author in (select unnest(authors) from follows where reader = :r)) is true order by posted_at desc limit {PageSize}

        """;

    public static void Post(IDikeTransaction transaction, int number) => transaction.Article(RankedLoad.KeyOf(number)).Post(
        new Headline($"The title of article {number}", AuthorNames[number * AuthorStride % Authors], number),
        [.. Enumerable.Range(0, TagsEach).Select(place => $"tag-{(number + (TagStride * place)) % Tags}")]);

    /// <summary>The newest articles with a random tag, and their number.</summary>
    public static async Task ReadTagAsync(IDikeClient client, int articles)
    {
        DikeOffsetPage<KeyValuePair<string, Headline>> page = await client.ArticlePartitions().ByTag($"tag-{Random.Shared.Next(Tags)}")
            .Descending().ReadAsync().ToOffsetPageAsync(0, PageSize, withCount: true);
        if (articles == Articles && (page.Items.Count, page.TotalCount) != (PageSize, Articles * TagsEach / Tags))
        {
            throw new BenchmarkException($"A tag's page has {page.Items.Count} of {page.TotalCount} articles.");
        }
    }

    /// <summary>The newest articles of the authors that a random reader follows.</summary>
    public static async Task ReadFeedAsync(IDikeClient client, int articles)
    {
        var followed = new ArraySegment<string>(AuthorNames, Random.Shared.Next(Authors), Followed);
        DikeKeyPage<KeyValuePair<string, Headline>> page =
            await client.ArticlePartitions().ByAuthor(followed).Descending().ReadAsync().ToKeyPageAsync(PageSize);
        if (articles == Articles && (page.Items.Count < PageSize || page.Items[0].Value.PostedAt < Articles - Authors))
        {
            throw new BenchmarkException("A feed is short, or does not begin with its newest article.");
        }
    }
}

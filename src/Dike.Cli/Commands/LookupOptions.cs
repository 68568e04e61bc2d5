using System.CommandLine;
using Dike.Client;
using Dike.Inspection;

namespace Dike.Cli.Commands;

/// <summary>The options by which <c>keys</c> reads an index.</summary>
internal sealed class LookupOptions
{
    private readonly Option<string> _index = new("--index") { HelpName = "NAME", Description = "Lists the keys in the order of this index." };
    private readonly Option<string[]> _equal = new("--equal")
    {
        HelpName = "VALUE",
        Description = "The value of the index's first member; repeat it for the next ones. null is null, and '\"null\"' is that word.",
    };

    private readonly Option<string[]> _any = new("--any")
    {
        HelpName = "VALUE",
        Description = "A value that the member after those of --equal may have; repeat it for others.",
    };

    private readonly Option<string> _from = new("--from") { HelpName = "VALUE", Description = "The next member is at least this." };
    private readonly Option<string> _before = new("--before") { HelpName = "VALUE", Description = "The next member is less than this." };
    private readonly Option<bool> _descending = new("--descending") { Description = "Reads the index from its end." };
    private readonly Option<string> _cursor = new("--cursor") { HelpName = "TEXT", Description = "Continues the same look-up." };
    private readonly Option<int> _offset = new("--offset") { HelpName = "N", Description = "Skips so many matches." };
    private readonly Option<bool> _count = new("--count") { Description = "Also counts all matches." };
    private readonly Option<bool> _distinct = new("--distinct") { Description = "Lists the values of the next member, and counts their keys." };

    public Option[] All => [_index, _equal, _any, _from, _before, _descending, _cursor, _offset, _count, _distinct];

    /// <summary>Keys, or with <c>--distinct</c> values and their counts. Null without <c>--index</c>.</summary>
    public async Task<DikeOffsetPage<(string Text, long? Count)>?> ReadAsync(ParseResult parsed, Inspector inspector, string ring, KeyRange range)
    {
        if (parsed.GetValue(_index) is not { } index)
        {
            return Array.Find(All, option => parsed.GetResult(option) is { Implicit: false }) is { } stray
                ? throw new UsageException($"{stray.Name} needs --index.")
                : null;
        }

        if (range.Prefix.Length + range.After.Length > 0)
        {
            throw new UsageException("--prefix and --after do not go with --index. Use --equal and --cursor.");
        }

        bool hasPlace = parsed.GetValue(_offset) != 0 || parsed.GetValue(_count);
        if (parsed.GetValue(_offset) < 0 || (IsDistinct(parsed) && (hasPlace || parsed.GetValue(_descending))))
        {
            throw new UsageException("--offset must be 0 or more, and --distinct goes with none of --offset, --count and --descending.");
        }

        try
        {
            IndexScan<string> lookup = await inspector.LookUpAsync(ring, index, definition => QueryOf(parsed, definition));
            return IsDistinct(parsed)
                ? await ReadValuesAsync(parsed, lookup, range.Count)
                : await ReadKeysAsync(parsed, lookup, range.Count, hasPlace);
        }
        catch (ArgumentException error)
        {
            throw new UsageException(error.Message, error);
        }
    }

    public bool IsDistinct(ParseResult parsed) => parsed.GetValue(_distinct);

    private async Task<DikeOffsetPage<(string, long?)>> ReadValuesAsync(ParseResult parsed, IndexScan<string> lookup, int limit)
    {
        DikeKeyPage<DikeValueCount<byte[]>> page = await lookup.ReadDistinctAsync(limit, parsed.GetValue(_cursor));
        return new([.. page.Items.Select(one => (StoredScalars.TextOf(lookup.Query.Next!, one.Value), (long?)one.Count))], null, page.NextCursor);
    }

    private async Task<DikeOffsetPage<(string, long?)>> ReadKeysAsync(ParseResult parsed, IndexScan<string> lookup, int limit, bool hasPlace)
    {
        string? cursor = parsed.GetValue(_cursor);
        if (hasPlace)
        {
            DikeOffsetPage<string> at =
                await lookup.ReadAtAsync(parsed.GetValue(_offset), limit, parsed.GetValue(_count), cursor, CancellationToken.None);
            return new([.. at.Items.Select(key => (key, (long?)null))], at.TotalCount, at.NextCursor);
        }

        DikeKeyPage<string> page = await lookup.ReadPageAsync(limit, cursor, CancellationToken.None);
        return new([.. page.Items.Select(key => (key, (long?)null))], null, page.NextCursor);
    }

    private IndexQuery QueryOf(ParseResult parsed, IndexDefinition definition) => IndexQuery.Parse(
        definition, parsed.GetValue(_equal) ?? [], parsed.GetValue(_from), parsed.GetValue(_before), parsed.GetValue(_descending),
        parsed.GetValue(_any));
}

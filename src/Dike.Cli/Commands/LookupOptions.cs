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

    private readonly Option<string> _from = new("--from") { HelpName = "VALUE", Description = "The next member is at least this." };
    private readonly Option<string> _before = new("--before") { HelpName = "VALUE", Description = "The next member is less than this." };
    private readonly Option<bool> _descending = new("--descending") { Description = "Reads the index from its end." };
    private readonly Option<string> _cursor = new("--cursor") { HelpName = "TEXT", Description = "Continues the same look-up." };

    public Option[] All => [_index, _equal, _from, _before, _descending, _cursor];

    /// <summary>Null without <c>--index</c>.</summary>
    public async Task<DikeKeyPage<string>?> ReadAsync(ParseResult parsed, Inspector inspector, string ring, KeyRange range)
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

        try
        {
            return await inspector.LookUpAsync(ring, index, definition => QueryOf(parsed, definition), range.Count, parsed.GetValue(_cursor));
        }
        catch (ArgumentException error)
        {
            throw new UsageException(error.Message, error);
        }
    }

    private IndexQuery QueryOf(ParseResult parsed, IndexDefinition definition) =>
        IndexQuery.Parse(definition, parsed.GetValue(_equal) ?? [], parsed.GetValue(_from), parsed.GetValue(_before), parsed.GetValue(_descending));
}

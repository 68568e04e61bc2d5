using Dike.Compatibility;
using Dike.Node.Diagnostics;
using Dike.Storage;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Persistence;

/// <summary>The contract of one machine in a build that ran on the directory.</summary>
/// <param name="Text">Its lines.</param>
/// <param name="HasStates">Whether what they say of the state counts. What they say of commands always does.</param>
internal sealed record StoredContract(string Text, bool HasStates)
{
    public ContractSheet ReadSheet() => new ContractSet(Text).Sheets.Single();
}

/// <summary>Reads and writes the contracts of the builds that ran on a directory, the oldest first.</summary>
/// <param name="directory">The node's directory.</param>
/// <param name="node">Its name.</param>
/// <param name="logger">Told if the document is damaged.</param>
internal sealed class ContractsDocument(DataDirectory directory, string node, ILogger logger)
{
    public const string DocumentName = "contracts";

    private const byte Format = 1;

    /// <returns>Null if there is no document, or it is damaged.</returns>
    public StoredContract[]? Read()
    {
        if (Documents.ReadUnlessLost(directory, DocumentName, path => NodeLog.CheckLost(logger, node, path)) is not { } document)
        {
            return null;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "list of contracts");
        var all = new StoredContract[reader.Count(sizeof(int) + 1)];
        for (int index = 0; index < all.Length; index++)
        {
            all[index] = new StoredContract(reader.String(int.MaxValue), reader.Bool());
        }

        reader.End();
        return all;
    }

    /// <summary>By machine, the contract of the last build that had it. Null if there is no document.</summary>
    public Dictionary<string, string>? ReadLatest() =>
        Read()?.GroupBy(one => one.ReadSheet().Machine).ToDictionary(builds => builds.Key, builds => builds.Last().Text);

    public void Write(StoredContract[] all) => Documents.Write(directory, DocumentName, writer =>
    {
        writer.Byte(Format);
        writer.Int32(all.Length);
        foreach (StoredContract one in all)
        {
            writer.String(one.Text);
            writer.Bool(one.HasStates);
        }
    });

    /// <summary>Replaces a comment, durably.</summary>
    public void Replace(string before, string after)
    {
        if (Read() is { } stored)
        {
            Write([.. stored.Select(one => one with { Text = one.Text.Replace(before, after, StringComparison.Ordinal) })]);
        }
    }
}

using System.Text;
using Dike.Compatibility;

namespace Dike.Inspection;

/// <summary>A line for a shell, and what it does.</summary>
internal sealed record RepairCommand(string Purpose, string Line);

/// <summary>Writes the commands that repair stuck work, the usual one first.</summary>
/// <param name="connection">The arguments by which the tool reaches the cluster.</param>
internal sealed class RepairCommands(IReadOnlyList<string> connection)
{
    /// <summary>A failed workflow leaves a timer that throws. Retrying that dead letter would repair nothing.</summary>
    public static bool IsFailedWorkflow(DikeOutboxEntry entry) =>
        entry is { IsDeadLetter: true, Kind: OutboxEntryKind.Timer, Method: GeneratedCommands.Failed, LastError: { } error }
        && error.Contains(nameof(Workflows.WorkflowFailedException), StringComparison.Ordinal);

    /// <summary>
    /// Double quotes work in sh, PowerShell and cmd. A word that one of them would expand gets the byte escapes of bash and zsh,
    /// because keys come from users, and no shell may run a part of one.
    /// </summary>
    public static string Quote(string word)
    {
        if (word.Length > 0 && word.All(IsPlain))
        {
            return word;
        }

        const string SafeInQuotes = " '@#&()*+,;<=>?[]^{|}~";
        if (word.All(letter => IsPlain(letter) || char.IsLetterOrDigit(letter) || SafeInQuotes.Contains(letter, StringComparison.Ordinal)))
        {
            return $"\"{word}\"";
        }

        return $"$'{string.Concat(Encoding.UTF8.GetBytes(word).Select(one => IsPlain((char)one) ? $"{(char)one}" : $"\\x{one:x2}"))}'";
    }

    public RepairCommand[] For(DikeOutboxEntry entry) => entry switch
    {
        _ when IsFailedWorkflow(entry) => ForWorkflow(entry.Ring, entry.Key),
        { IsDeadLetter: true } => [Make("Run it again", "outbox retry", entry.Id), Make("Delete it for good", "outbox discard", entry.Id)],
        { LastError: not null, Kind: OutboxEntryKind.Message or OutboxEntryKind.Effect } => [Make("Retry it now", "outbox retry", entry.Id)],
        _ => [],
    };

    /// <summary>None for a key with U+0000, where a shell would end the argument and so name another key.</summary>
    public RepairCommand[] ForWorkflow(string ring, string key) => key.Contains('\0', StringComparison.Ordinal) ? [] :
    [
        Make("Resume it", "workflows retry", ring, key),
        Make("Cancel it", "workflows cancel", ring, key),
    ];

    public RepairCommand[] ForPause(string ring) => [Make("Resume them", $"outbox resume --ring {Quote(ring)}")];

    public RepairCommand[] ForLock() => [Make("See what it waits for", "transactions")];

    private static bool IsPlain(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.' or ':' or '/';

    private RepairCommand Make(string purpose, string verb, params string[] values)
    {
        bool looksLikeOption = values.Any(value => value is ['-' or '/', ..]);
        string[] words = looksLikeOption ? [.. connection, "--", .. values] : [.. values, .. connection];
        return new RepairCommand(purpose, string.Join(' ', words.Select(Quote).Prepend($"dike {verb}")));
    }
}

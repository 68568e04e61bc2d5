using System.Globalization;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Node.Persistence;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Runtime;

/// <summary>
/// Keeps the way back open when a data directory gets a later release of Dike. A comment on the stored contracts names the release that ran last.
/// Releases before 0.5 write none, and replace the contracts of a later one when they return.
/// </summary>
internal sealed class ReleaseUpgrade
{
    public const string NoteKind = "release";

    /// <summary>How long a node keeps the feature level after its upgrade.</summary>
    public static readonly TimeSpan TrialPeriod = TimeSpan.FromDays(1);

    private readonly NodeParts _parts;
    private readonly bool _isFirstStart;

    /// <summary>Null if the node became a member with this release.</summary>
    private readonly DateTimeOffset? _upgradedAt;

    public ReleaseUpgrade(NodeParts parts)
    {
        _parts = parts;

        // A lost document is logged when the build is admitted.
        var stored = new ContractsDocument(parts.Files.Directory, Node, NullLogger.Instance);
        if (parts.Files.Membership is null || stored.ReadLatest() is not { Count: > 0 } contracts)
        {
            return;
        }

        (Version release, DateTimeOffset? since) = contracts.Select(pair => Parse(pair.Value, pair.Key)).MaxBy(note => note.Release);
        _isFirstStart = release < Options.Release;
        _upgradedAt = _isFirstStart ? Options.Platform.Time.GetUtcNow() : since;
    }

    /// <summary>The value of the comment for this start: the release, and the UTC ticks of the upgrade if there was one.</summary>
    public string Note => FormattableString.Invariant($"{Options.Release} {_upgradedAt?.UtcTicks}").TrimEnd();

    private DikeNodeOptions Options => _parts.Options;

    private string Node => _parts.Files.Identity.Name;

    /// <param name="changed">The machines whose logs this build does not apply.</param>
    /// <exception cref="DikeConfigurationException">The upgrade comes with such a machine, and the operator has not accepted that.</exception>
    public void Admit(string[] changed)
    {
        if (!_isFirstStart || Options.IsDevelopment)
        {
            return;
        }

        string[] refused = Array.FindAll(changed, machine => !IsAccepted(machine));
        if (refused.Length > 0)
        {
            throw Refusal.Configuration(
                $"{ReleaseRule.Explain(refused, Options.Release)} The data in '{_parts.Files.Directory.Location}' is unchanged.");
        }
    }

    /// <summary>Delays the feature level, unless the operator has set a limit.</summary>
    public void GuardLevel()
    {
        if (_upgradedAt is { } upgradedAt && Options.Cluster.MaxFeatureLevel is null && !Options.IsDevelopment)
        {
            _parts.Local.Features.WaitUntil(upgradedAt + TrialPeriod);
        }
    }

    private bool IsAccepted(string machine) =>
        Version.TryParse(Options.StateMachines.Options.GetValueOrDefault(machine)?.AcceptUpgrade, out Version? accepted)
        && ReleaseRule.Of(accepted) == Options.Release;

    private static (Version Release, DateTimeOffset? Since) Parse(string contract, string machine)
    {
        string[] words = SchemaNote.AllIn(contract, machine).FirstOrDefault(note => note.Kind == NoteKind)?.Value.Split(' ') ?? [];
        Version release = Version.TryParse(words.FirstOrDefault(), out Version? noted) ? noted : new Version(0, 0);
        bool hasTime = long.TryParse(words.ElementAtOrDefault(1), NumberStyles.None, CultureInfo.InvariantCulture, out long ticks);
        return (release, hasTime ? new DateTimeOffset(ticks, TimeSpan.Zero) : null);
    }
}

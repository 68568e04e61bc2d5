using System.Globalization;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Node.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Runtime;

/// <summary>
/// Keeps the way back open when a data directory gets a later release of Dike. A comment on the stored contracts names the release that ran last.
/// Releases before 0.5 write none, and replace the contracts of a later one when they return.
/// </summary>
internal sealed class ReleaseUpgrade
{
    public const string NoteKind = "release";

    /// <summary>How long a strict node keeps the feature level after its upgrade.</summary>
    public static readonly TimeSpan TrialPeriod = TimeSpan.FromDays(1);

    private readonly NodeParts _parts;
    private readonly bool _isFirstStart;

    /// <summary>Null if the directory was created by this release.</summary>
    private readonly DateTimeOffset? _upgradedAt;

    public ReleaseUpgrade(NodeParts parts)
    {
        _parts = parts;

        // A lost document is logged when the build is admitted.
        var stored = new StoredContracts(parts.Files.Directory, Node, Options.StateMachines, _ => false, NullLogger.Instance);
        if (stored.ReadLatest() is not { Count: > 0 } contracts)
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
    /// <exception cref="DikeConfigurationException">The node is strict, and the upgrade comes with such a machine.</exception>
    public void Admit(string[] changed)
    {
        if (!_isFirstStart || changed.Length == 0 || Options.IsDevelopment)
        {
            return;
        }

        string problem = ReleaseRule.Explain(string.Join(", ", changed), Options.Release);
        if (Options.Strict)
        {
            throw Refusal.Configuration($"{problem} The data in '{_parts.Files.Directory.Location}' is unchanged.");
        }

        DeployLog.UpgradeChangesMachines(_parts.Logger, Node, string.Join(", ", changed), Options.Release.ToString());
    }

    /// <summary>Delays the feature level or warns that it will rise, unless the operator has set a limit.</summary>
    public void GuardLevel()
    {
        if (_upgradedAt is not { } upgradedAt || Options.Cluster.MaxFeatureLevel is not null || Options.IsDevelopment)
        {
            return;
        }

        if (Options.Strict)
        {
            _parts.Local.Features.WaitUntil(upgradedAt + TrialPeriod);
        }
        else if (_isFirstStart)
        {
            DeployLog.WayBackCloses(_parts.Logger, Node, Options.Release.ToString());
        }
    }

    private static (Version Release, DateTimeOffset? Since) Parse(string contract, string machine)
    {
        string[] words = SchemaNote.AllIn(contract, machine).FirstOrDefault(note => note.Kind == NoteKind)?.Value.Split(' ') ?? [];
        Version release = Version.TryParse(words.FirstOrDefault(), out Version? noted) ? noted : new Version(0, 0);
        bool hasTime = long.TryParse(words.ElementAtOrDefault(1), NumberStyles.None, CultureInfo.InvariantCulture, out long ticks);
        return (release, hasTime ? new DateTimeOffset(ticks, TimeSpan.Zero) : null);
    }
}

using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Identity;

/// <summary>
/// Surveys a data directory in the name of the node that its documents tell of, as a start would use it: the journal of another node, or one that is gone, is a damage, too.
/// Used by the command line, on a directory that is only read.
/// </summary>
internal static class NodeSurvey
{
    public static DirectorySurvey Run(DataDirectory directory, SurveyOptions options)
    {
        NodeIdentity? identity = null;
        ClusterMembership? membership = null;
        Damage? fault = null;
        try
        {
            (identity, membership) = NodeFiles.ReadKnown(directory);
        }
        catch (Exception error) when (error is DikeStorageException or LogDamagedException)
        {
            fault = DamageOf(directory, error.Message, stopsStart: true);
        }

        StoreIdentity? owner = identity is null || membership is null ? null : new StoreIdentity(membership.FoundedAs, identity.Name, identity.Incarnation);
        DirectorySurvey survey = JournalSurvey.Run(directory, owner, options);
        fault ??= NodeFiles.MissingOf(directory, membership) is { } missing ? DamageOf(directory, missing.Message, stopsStart: true) : null;
        fault ??= Contradiction(directory, membership is not null, owner is not null, survey);

        // A damaged document was found by the survey already.
        bool isKnown = fault is null || survey.Damages.Any(known => known.Message == fault.Message);
        return survey with
        {
            Node = survey.Node ?? identity?.Name,
            Cluster = membership?.ClusterName,
            ClusterId = membership?.ClusterId ?? survey.ClusterId,
            Damages = isKnown ? survey.Damages : [fault!, .. survey.Damages],
        };
    }

    /// <summary>Documents and journal are made in this order: identity, membership, journal. One that is there without those before it has lost them.</summary>
    private static Damage? Contradiction(DataDirectory directory, bool isMember, bool hasOwner, DirectorySurvey survey)
    {
        bool hasJournal = survey.JournalId is not null || survey.KeptBy is not null;
        if (hasJournal && !hasOwner)
        {
            return DamageOf(
                directory,
                $"The data directory '{directory.Location}' has a journal, but a document that says whose it is ('{NodeFiles.IdentityDocument}', '{NodeFiles.MembershipDocument}') is missing: a file was deleted. Restore it.",
                stopsStart: true);
        }

        return !hasJournal && isMember && survey.IsClean
            ? DamageOf(
                directory,
                $"The data directory '{directory.Location}' belongs to a member of a cluster, but has no journal. Unless the node died while it joined, files were deleted: restore them. A start would make an empty journal, and the node's votes would be forgotten.",
                stopsStart: false)
            : null;
    }

    private static Damage DamageOf(DataDirectory directory, string message, bool stopsStart) => new(message, directory.Location, 0, null, [], stopsStart);
}

using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From a client: results that it will never ask for again. It has no session, because applying it twice or late changes nothing.</summary>
internal sealed record ReleaseResults(ImmutableArray<SessionRelease> Releases) : SystemCommand(SystemCommandKind.ReleaseResults)
{
    public override bool IsCallable => true;

    public override int Level => FeatureLevels.SessionReleases;

    public static ReleaseResults? TryRead(ref WireReader reader) =>
        reader.Byte() == (byte)SystemCommandKind.ReleaseResults ? new(reader.List(SessionRelease.Read)) : null;

    protected override void Write(WireWriter writer) => writer.List(Releases, release => release.Write(writer));
}

namespace Dike.Client;

/// <summary>A feed that knows when its key was deleted.</summary>
internal interface IOwnedEvents
{
    /// <summary>Null for the feed of a ring.</summary>
    OwnerFeed? OfOwner { get; }
}

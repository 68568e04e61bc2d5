namespace Dike;

/// <summary>Options for all routes of an app. Set them with <c>builder.Services.Configure&lt;DikeHttpOptions&gt;</c>.</summary>
public sealed class DikeHttpOptions
{
    /// <summary>
    /// Whether <c>MapDike</c> encrypts the cursors of pages, which hold a key and its indexed values. Outside Development, it also hides the error
    /// texts of workflows, and no error has a command id. Default: false.
    /// </summary>
    public bool HideInternals { get; set; }

    /// <summary>
    /// Whether the app refuses to start where <c>MapDike</c> would warn of an unused route parameter, or of a validation attribute that it cannot
    /// apply. It then also refuses the idempotency key of a signed-in user without an id. Default: false.
    /// </summary>
    public bool TreatWarningsAsErrors { get; set; }

    /// <summary>
    /// The type of the claim that identifies a user, for idempotency keys and <c>{user:id}</c>. Default: the name identifier, or else <c>sub</c>,
    /// or else the user's name.
    /// </summary>
    public string? UserIdClaim { get; set; }
}

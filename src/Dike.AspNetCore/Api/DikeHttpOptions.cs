using System.Text.Json;

namespace Dike;

/// <summary>Options for all routes of an app. Set them with <c>builder.Services.Configure&lt;DikeHttpOptions&gt;</c>.</summary>
public sealed class DikeHttpOptions
{
    /// <summary>
    /// The type of the claim that identifies a user, for idempotency keys and <c>{user:id}</c>. Default: the name identifier, or else <c>sub</c>,
    /// or else the user's name.
    /// </summary>
    public string? UserIdClaim { get; set; }

    /// <summary>
    /// Has the last word on the JSON options of <c>MapDike</c>. They are a copy of the app's, which includes public fields, and refuses unknown,
    /// repeated and missing members and undeclared nulls.
    /// </summary>
    public Action<JsonSerializerOptions>? ConfigureJson { get; set; }
}

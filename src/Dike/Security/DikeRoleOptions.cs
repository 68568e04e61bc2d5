namespace Dike;

/// <summary>
/// The certificate names that have each role. A role with a list is granted by that list alone, and no longer by an OU.
/// Commas separate names. One <c>*</c> in a name matches any text without <c>.</c>, <c>/</c>, <c>:</c> or <c>@</c>.
/// </summary>
public sealed class DikeRoleOptions
{
    /// <summary>The names with <see cref="DikeRole.Node"/>. Default: none.</summary>
    public IList<string> Node { get; } = [];

    /// <summary>The names with <see cref="DikeRole.Admin"/>. Default: none.</summary>
    public IList<string> Admin { get; } = [];

    /// <summary>The names with <see cref="DikeRole.Client"/>. Default: none.</summary>
    public IList<string> Client { get; } = [];

    /// <summary>The names with <see cref="DikeRole.Reader"/>. Default: none.</summary>
    public IList<string> Reader { get; } = [];
}

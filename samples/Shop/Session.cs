using Dike;

namespace Shop;

/// <summary>A sign-in. The key is the secret in the browser's cookie.</summary>
[StateMachine(ExpireAfter = "30m")]
public sealed partial class Session
{
    private string _tenant = "";

    [Command(Creates = true)]
    public void Open(string tenant) => _tenant = tenant;

    /// <summary>A command, because a query does not renew the half hour.</summary>
    /// <returns>The tenant's id.</returns>
    [Command]
    public string Renew() => _tenant;
}

using System.Security.Cryptography;
using System.Text;
using Dike;

namespace Shop;

/// <summary>A sign-in. The key is the hash of the secret in the browser's cookie.</summary>
[StateMachine(ExpireAfter = "30m")]
public sealed partial class Session
{
    private string _tenant = "";

    /// <summary>Logs and the dashboard show keys, so a key must not be the secret itself.</summary>
    public static string KeyOf(string secret) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));

    [Command(Creates = true)]
    public void Open(string tenant) => _tenant = tenant;

    /// <summary>A command, because a query does not renew the half hour.</summary>
    /// <returns>The tenant's id.</returns>
    [Command]
    public string Renew() => _tenant;
}

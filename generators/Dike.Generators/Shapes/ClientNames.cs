namespace Dike.Generators.Shapes;

/// <summary>A machine that wants the names of a client in its namespace.</summary>
/// <param name="Machine">Its class, as generated code spells it.</param>
/// <param name="Namespace">Its namespace.</param>
/// <param name="Client">The name of its client.</param>
internal sealed record ClientClaim(string Machine, string Namespace, string Client);

/// <summary>The names of the types that are generated beside a machine.</summary>
internal static class ClientNames
{
    public const string FeedSuffix = "Events";

    private static readonly (string Prefix, string Suffix)[] Seen = [("I", ""), ("I", "OneWay"), ("I", "Replicas"), ("I", "Partitions"), ("", "ClientExtensions"), ("", "ScheduleExtensions")];

    private static readonly (string Prefix, string Suffix)[] FileLocal = [("", "Proxy"), ("", "Codec"), ("", "Contract")];

    /// <summary>Those that the user's code sees.</summary>
    public static IEnumerable<string> TypesOf(string client) => Seen.Select(around => around.Prefix + client + around.Suffix);

    /// <summary>Those that the generated file has for itself, where they hide the user's types of these names.</summary>
    public static IEnumerable<string> LocalTypesOf(string client) => FileLocal.Select(around => around.Prefix + client + around.Suffix);

    /// <summary>The clients that have a type of this name, of either kind.</summary>
    public static IEnumerable<string> ClientsOf(string type) =>
        from around in Seen.Concat(FileLocal)
        let length = type.Length - around.Prefix.Length - around.Suffix.Length
        where length >= 0 && type.StartsWith(around.Prefix, StringComparison.Ordinal) && type.EndsWith(around.Suffix, StringComparison.Ordinal)
        select type.Substring(around.Prefix.Length, length);

    /// <summary>The machines that come too late for a name, in an order that the source does not decide: each with that name and the machine that has it.</summary>
    public static IEnumerable<(string Machine, string Type, string Owner)> Clashes(IEnumerable<ClientClaim> claims)
    {
        var owners = new Dictionary<(string Namespace, string Type), string>();
        foreach (ClientClaim claim in claims.OrderBy(claim => claim.Client, StringComparer.Ordinal).ThenBy(claim => claim.Machine, StringComparer.Ordinal))
        {
            string[] types = [.. TypesOf(claim.Client)];
            if (Array.Find(types, type => owners.ContainsKey((claim.Namespace, type))) is { } taken)
            {
                yield return (claim.Machine, taken, owners[(claim.Namespace, taken)]);
            }
            else
            {
                Array.ForEach(types, type => owners.Add((claim.Namespace, type), claim.Machine));
            }
        }
    }
}

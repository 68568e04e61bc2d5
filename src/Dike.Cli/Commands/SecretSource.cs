using System.CommandLine;
using Dike.Security;

namespace Dike.Cli.Commands;

/// <summary>Where the tool finds the cluster's secret.</summary>
internal static class SecretSource
{
    public const string Flag = "--secret-file";

    public const string NoArgument = "No option takes a secret or token, because other users can see arguments. "
        + $"Set DIKE_SECRET or DIKE_TOKEN, or give {Flag} or --token-file.";

    /// <summary>The second is the nodes' own, so that the tool needs no setup in a node's container.</summary>
    private static readonly string[] Variables = ["DIKE_SECRET", "Dike__Cluster__Secret"];

    public static Option<string> FileOption() =>
        new(Flag) { HelpName = "FILE", Description = "A file that holds the cluster's secret. Default: the secret in DIKE_SECRET." };

    /// <returns>Null if no secret is given.</returns>
    /// <exception cref="UsageException">The file cannot be read, or the secret is empty or malformed.</exception>
    public static string? Read(ParseResult parsed, Func<string, string?> variable)
    {
        if (parsed.GetValue<string>(Flag) is { } path)
        {
            return Require($"The content of {Flag}", ConnectionOptions.ReadPrivateFile(Flag, path, "secret"));
        }

        foreach (string name in Variables)
        {
            if (variable(name) is { } secret)
            {
                return Require(name, secret);
            }
        }

        return null;
    }

    private static string Require(string source, string secret)
    {
        if (SecretFormat.Refuse(secret) is var (fault, fix))
        {
            throw new UsageException($"{source} is {fault}: {fix}.");
        }

        return secret;
    }
}

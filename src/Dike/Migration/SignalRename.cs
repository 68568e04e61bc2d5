using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>The fields and commands of a signal or an update are generated, so only the attribute that declares it can keep their name.</summary>
internal static class SignalRename
{
    private static readonly (string Prefix, string Attribute)[] Kinds =
    [
        (GeneratedCommands.SignalField, "Awaits"),
        (GeneratedCommands.SignalOrStartPrefix, "Awaits"),
        (GeneratedCommands.SignalPrefix, "Awaits"),
        (GeneratedCommands.UpdateField, "DikeUpdate"),
        (GeneratedCommands.UpdatePrefix, "DikeUpdate"),
    ];

    /// <summary>How to keep a member or command that a build lacks, or null if it belongs to no signal or update.</summary>
    public static string? AdviceFor(string name) => Kinds
        .Where(kind => name.StartsWith(kind.Prefix, StringComparison.Ordinal))
        .Select(kind => $"If you have renamed its type, set Name = \"{name[kind.Prefix.Length..]}\" in that type's [{kind.Attribute}]. ")
        .FirstOrDefault();
}

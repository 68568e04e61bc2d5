using System.ComponentModel;
using MemoryPack;

namespace Dike;

/// <summary>Lets a node run a command as release 0.1 did, whose codecs could not write a subclass. For generated code only.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SubclassScope
{
    [ThreadStatic]
    private static bool s_refuses;

    [ThreadStatic]
    private static bool s_hasRefused;

    /// <summary>Called before a subclass is written in the place of a concrete class.</summary>
    /// <param name="baseClass">The name of that class.</param>
    /// <exception cref="MemoryPackSerializationException">The command must fail. The type is part of its replicated result.</exception>
    public static void Check(string baseClass)
    {
        if (s_refuses)
        {
            s_hasRefused = true;
            throw new MemoryPackSerializationException(
                $"A subclass of {baseClass} cannot be stored or returned yet, because an earlier build of this cluster could not. "
                + "Send the command again once 'dike status' shows feature level 4 or higher.");
        }
    }

    internal static void Enter() => (s_refuses, s_hasRefused) = (true, false);

    /// <returns>Whether a subclass was refused, even if the handler caught the exception.</returns>
    internal static bool Leave()
    {
        s_refuses = false;
        return s_hasRefused;
    }
}

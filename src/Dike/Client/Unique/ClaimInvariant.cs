using System.Diagnostics.CodeAnalysis;

namespace Dike.Client;

/// <summary>The asserts of claims. A broken one fails its piece of work before the claim is written, so a command that needs it aborts.</summary>
internal static class ClaimInvariant
{
    public const string Broken = "An invariant of unique values is broken";

    public static void Require([DoesNotReturnIf(false)] bool holds, string fault)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"{Broken}: {fault}.");
        }
    }
}

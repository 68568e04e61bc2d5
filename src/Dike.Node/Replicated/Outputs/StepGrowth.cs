namespace Dike.Node.Replicated;

/// <summary>What the commands of a procedure have done to the number and size of keys. Only the memory guard reads it.</summary>
/// <param name="Commands">How many there were.</param>
/// <param name="Created">The keys that they have created.</param>
/// <param name="Deleted">The keys that they have deleted.</param>
/// <param name="LargeCommands">Those with more than <see cref="SmallBytes"/> of arguments.</param>
internal readonly record struct StepGrowth(int Commands, int Created, int Deleted, int LargeCommands)
{
    /// <summary>Enough to name an entry that is to be removed.</summary>
    public const int SmallBytes = 256;

    /// <summary>With one more command, which has changed the number of keys by <paramref name="keys"/>.</summary>
    public StepGrowth With(int keys, int argumentBytes) =>
        new(Commands + 1, Created + Math.Max(keys, 0), Deleted + Math.Max(-keys, 0), LargeCommands + (argumentBytes > SmallBytes ? 1 : 0));
}

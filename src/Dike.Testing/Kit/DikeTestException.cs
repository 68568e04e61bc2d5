namespace Dike.Testing;

/// <summary>A test cluster or a simulation found a failure. The message names the seed that reproduces it.</summary>
public sealed class DikeTestException : Exception
{
    internal DikeTestException(int seed, string reason, Exception? inner = null)
        : base($"{reason}{Environment.NewLine}Reproduce it with Seed = {seed}.", inner) => (Seed, Reason) = (seed, reason);

    /// <summary>The value for <see cref="DikeTestClusterOptions.Seed"/> that repeats the run.</summary>
    public int Seed { get; }

    internal string Reason { get; }
}

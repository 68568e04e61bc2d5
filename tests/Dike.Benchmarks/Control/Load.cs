namespace Dike.Benchmarks.Control;

/// <summary>A closed loop: every caller waits for its answer before it goes on.</summary>
/// <param name="Callers">How many at once.</param>
/// <param name="Seconds">When they begin no more calls.</param>
/// <param name="IsRead">Whether they ask queries instead of sending commands.</param>
internal sealed record Load(int Callers, double Seconds, bool IsRead)
{
    /// <summary>The bytes of a value when systems are compared.</summary>
    public const int ComparedPayload = 64;

    /// <summary>The partitions of the ring to call, which is created on first use. Null for the ring that the client was started with.</summary>
    public int? Groups { get; init; }

    /// <summary>Whether each call is a transaction on two keys.</summary>
    public bool IsTransaction { get; init; }

    /// <summary>How many rounds of arithmetic each command's handler runs.</summary>
    public int Rounds { get; init; }

    /// <summary>For the bank's client: the name of the workload.</summary>
    public string? Workload { get; init; }
}

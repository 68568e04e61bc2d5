namespace Dike.Node;

/// <summary>The managed heap that a node shares with its host. Sizes are in bytes. Safe from any thread.</summary>
internal interface IHeap
{
    /// <summary>It can change, unless a setting or a container has fixed it.</summary>
    long Limit { get; }

    /// <summary>Whether the limit follows the memory that other processes leave.</summary>
    bool IsDerived => false;

    /// <summary>What it holds now, with all garbage. Cheap to read.</summary>
    long Allocated { get; }

    /// <summary>What the last collection of any generation has left.</summary>
    long Used { get; }

    /// <summary>The last full collection that has ended, and the live data that it found.</summary>
    (long Number, long Live) LastFull { get; }

    /// <summary>Whether the process continues during a <see cref="Collect"/>.</summary>
    bool CollectsInBackground => false;

    /// <summary>Requests a full collection, which may end later or be ignored.</summary>
    void Collect();

    /// <summary>The live data, after a full collection that it waits for.</summary>
    long MeasureLive()
    {
        Collect();
        return LastFull.Live;
    }
}

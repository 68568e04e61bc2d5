namespace Dike.Node.Shards;

/// <summary>What a <see cref="CollectionPacer"/> needs of the garbage collector.</summary>
internal interface ICollector
{
    /// <summary>How many collections there have been. Much cheaper than <see cref="Last"/>.</summary>
    long Collections { get; }

    /// <summary>The last collection of young generations: its number, how long it stopped the process, and whether it took in both of them.</summary>
    (long Number, TimeSpan Pause, bool IsThorough) Last { get; }

    /// <summary>Collects both young generations, or more if the runtime finds that due.</summary>
    /// <returns>How long that has stopped the process.</returns>
    TimeSpan Collect();
}

namespace Dike.Node.Shards;

/// <summary>What a <see cref="CollectionPacer"/> needs of the garbage collector.</summary>
internal interface ICollector
{
    /// <summary>How many collections there have been.</summary>
    long Collections { get; }

    /// <summary>How long the last collection of young generations stopped the process, and whether it took in both of them.</summary>
    (TimeSpan Pause, bool IsThorough) Last { get; }

    /// <summary>Collects both young generations.</summary>
    void Collect();
}

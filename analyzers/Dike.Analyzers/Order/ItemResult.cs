namespace Dike.Analyzers.Order;

/// <summary>What becomes of it when code that runs for each item returns. To check a shared amount and give up altogether is the same in any order; to leave out an item is not.</summary>
internal enum ItemResult
{
    /// <summary>It may end the whole loop.</summary>
    MayEndAll,

    /// <summary>The next item has its turn.</summary>
    Ignored,

    /// <summary>The same, and the value counts for the item.</summary>
    Used,
}

using Dike.Uniqueness;

namespace Dike.Testing.Tests.Uniqueness;

internal static class RegistrySize
{
    /// <summary>How many keys the ring of unique values has.</summary>
    public static Task<long> OfAsync(IDikeClient dike) => dike.Get(UniqueContract.Client, "*").Ring.CountAsync();
}

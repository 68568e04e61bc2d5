using System.Runtime.InteropServices;

namespace Dike.Node.Diagnostics;

/// <summary>The Misra-Gries summary: no count is too high, and none is too low by more than a 64th of all calls.</summary>
internal sealed class FrequentKeys
{
    private const int Capacity = 64;

    public Dictionary<string, long> Counts { get; } = [];

    public void Add(string key)
    {
        CollectionsMarshal.GetValueRefOrAddDefault(Counts, key, out _)++;
        if (Counts.Count < Capacity)
        {
            return;
        }

        foreach ((string known, long count) in Counts)
        {
            if (count == 1)
            {
                Counts.Remove(known);
            }
            else
            {
                CollectionsMarshal.GetValueRefOrNullRef(Counts, known)--;
            }
        }
    }
}

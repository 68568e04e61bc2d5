using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>Sizes a consumer's batches by how long the last ones took, so that a slow consumer does not time out and repeat its work.</summary>
internal sealed class BatchSize(ConsumerPolicy policy)
{
    private const int First = 8;

    /// <summary>A batch may be twice its aim, and should still survive a slow moment of the sink.</summary>
    private const int AimsPerTimeout = 8;

    // No smaller batch would save this part, so a sink with a high cost for each call still gets large batches.
    private TimeSpan _ofOneEvent;

    public int Next { get; private set; } = Math.Min(First, policy.MaxBatchSize);

    /// <summary>Starting again with one event gets as far as a poisonous one, and ends timeouts of batches that are too large.</summary>
    public void Failed() => Next = 1;

    public void Succeeded(int count, TimeSpan elapsed)
    {
        if (count == 1 || elapsed < _ofOneEvent)
        {
            _ofOneEvent = elapsed;
        }

        if (elapsed > _ofOneEvent + ((policy.Timeout - _ofOneEvent) / AimsPerTimeout))
        {
            Next = Math.Max(1, count / 2);
        }
        else
        {
            Next = Math.Clamp(2 * count, Next, policy.MaxBatchSize);
        }
    }
}

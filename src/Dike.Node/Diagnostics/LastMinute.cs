namespace Dike.Node.Diagnostics;

/// <summary>A sliding window of a minute, in slices of five seconds.</summary>
internal sealed class LastMinute<T>(TimeProvider time)
    where T : class, new()
{
    private const int Slices = 12;

    private readonly long _sliceTicks = 5 * time.TimestampFrequency;
    private readonly Queue<(long Start, T Value)> _slices = new();
    private (long Start, T? Value) _newest;

    public T At(long timestamp)
    {
        if (_newest.Value is null || timestamp - _newest.Start >= _sliceTicks)
        {
            _newest = (timestamp, new T());
            _slices.Enqueue((timestamp, _newest.Value));
            if (_slices.Count > Slices)
            {
                _slices.Dequeue();
            }
        }

        return _newest.Value;
    }

    public IEnumerable<T> Before(long timestamp, int slices = Slices) =>
        _slices.Where(slice => timestamp - slice.Start < slices * _sliceTicks).Select(slice => slice.Value);
}

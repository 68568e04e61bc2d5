namespace Dike.Node.Replicated;

/// <summary>Copies the values of results. Tiny ones share an array, whose header is larger than they are. No byte is ever overwritten.</summary>
internal sealed class ResultValues
{
    private const int TinyBytes = 16;

    /// <summary>Small, because one result of an idle session keeps the whole array alive.</summary>
    private const int SharedBytes = 128;

    private byte[] _shared = [];
    private int _used;

    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> value)
    {
        if (value.Length is 0 or > TinyBytes)
        {
            return value.ToArray();
        }

        if (value.Length > _shared.Length - _used)
        {
            (_shared, _used) = (new byte[SharedBytes], 0);
        }

        Memory<byte> copy = _shared.AsMemory(_used, value.Length);
        value.CopyTo(copy.Span);
        _used += value.Length;
        return copy;
    }
}

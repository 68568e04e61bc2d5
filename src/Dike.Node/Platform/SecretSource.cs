using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Dike.Node;

/// <summary>Random bits from the system's secure generator. Each thread fetches many at once, because a call takes microseconds.</summary>
internal sealed class SecretSource
{
    [ThreadStatic]
    private static SecretSource? s_ofThread;

    private readonly byte[] _bytes = new byte[64 * IdSecret.Bytes];
    private int _left;

    public static UInt128 Next()
    {
        s_ofThread ??= new SecretSource();
        return s_ofThread.Take();
    }

    private UInt128 Take()
    {
        if (_left == 0)
        {
            RandomNumberGenerator.Fill(_bytes);
            _left = _bytes.Length;
        }

        _left -= IdSecret.Bytes;
        return BinaryPrimitives.ReadUInt128LittleEndian(_bytes.AsSpan(_left));
    }
}

using Dike.Node;

namespace Dike.Testing.Virtual;

/// <summary>It stays with its <see cref="VirtualDisk"/> until that loses power.</summary>
internal sealed class VirtualCrashMemory : ICrashMemory
{
    private readonly Dictionary<int, long> _numbers = [];

    public long this[int index]
    {
        get => _numbers.GetValueOrDefault(index);
        set => _numbers[index] = value;
    }

    public void Renew()
    {
    }

    public void Dispose()
    {
    }
}

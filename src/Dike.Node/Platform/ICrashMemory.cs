namespace Dike.Node;

/// <summary>Numbers that outlive their process, although a write is only a store. They are all 0 again once the machine has restarted.</summary>
internal interface ICrashMemory : IDisposable
{
    const int Length = 12 << 10;

    long this[int index] { get; set; }

    /// <summary>Call it now and then, so that a step of the clock is not taken for a restart of the machine.</summary>
    void Renew();
}

using System.Runtime.InteropServices;

namespace Dike.Client;

/// <summary>
/// Counts the calls in flight and their bytes. The last part of both is a reserve, of which each lane gets only a share, so a key whose calls
/// hang leaves room for the others. Lanes are not tracked until the reserve is reached.
/// </summary>
internal sealed class CallPlaces(int maxInFlight)
{
    /// <summary>Smaller arguments are bounded by the number of calls alone.</summary>
    private const int SmallBytes = 1 << 10;

    // By default a node takes 16 MiB from one connection, and commands of up to 8 MiB.
    private const int UnreservedBytes = 8 << 20;
    private const int MaxBytes = 12 << 20;
    private const int ShareBytes = 1 << 20;

    private readonly Dictionary<CallLane, long> _shares = [];
    private readonly int _leastWeight = ShareBytes / Math.Max(1, maxInFlight / 128);
    private int _count;
    private long _bytes;

    public bool HasPlace => _count < maxInFlight;

    public static bool IsSmall(PendingCall call) => call.Request.ArgumentBytes <= SmallBytes;

    public bool HasRoomFor(PendingCall call) => HasPlace && (_bytes < UnreservedBytes || IsSmall(call) || _bytes + BytesOf(call) <= MaxBytes);

    public bool ExceedsShare(PendingCall call) => NeedsReserve(call) && _shares.GetValueOrDefault(CallLane.Of(call)) >= ShareBytes;

    public void Take(PendingCall call)
    {
        call.UsesReserve = NeedsReserve(call);
        Change(call, 1);
    }

    public void Free(PendingCall call) => Change(call, -1);

    private static int BytesOf(PendingCall call) => IsSmall(call) ? 0 : call.Request.ArgumentBytes;

    private bool NeedsReserve(PendingCall call) =>
        _count >= maxInFlight - (maxInFlight / 8) || (!IsSmall(call) && _bytes + BytesOf(call) > UnreservedBytes);

    private void Change(PendingCall call, int sign)
    {
        _count += sign;
        _bytes += sign * BytesOf(call);
        if (call.UsesReserve)
        {
            ref long share = ref CollectionsMarshal.GetValueRefOrAddDefault(_shares, CallLane.Of(call), out _);
            share += sign * Math.Max(_leastWeight, BytesOf(call));
            if (share == 0)
            {
                _shares.Remove(CallLane.Of(call));
            }
        }
    }
}

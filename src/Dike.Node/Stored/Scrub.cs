namespace Dike.Node.Stored;

/// <summary>Reads the whole store, slowly. The store checks what it reads, so damage in cold records shows while peers still have them.</summary>
internal sealed class Scrub(IRecordStore store, int firstGroup)
{
    private const int BytesPerTick = 256 << 10;
    private const int RestTicks = 3_600;

    private byte[] _next = GroupKeys.KeyOf(firstGroup, 0, []);
    private bool _isWholeLap;
    private int _rest;

    public void Tick()
    {
        if (--_rest < 0)
        {
            // Also after a failure.
            _rest = RestTicks;
            _isWholeLap |= _next.Length == 0;
            _next = LayerScan.Page.Of(store.Scan(_next, GroupKeys.End, BytesPerTick), BytesPerTick).Next ?? [];
            _rest = _isWholeLap && _next.Length == 0 ? RestTicks : 0;
        }
    }
}

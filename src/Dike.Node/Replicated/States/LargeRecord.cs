using System.Buffers;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Makes the record on disk of a large key in steps: piece by piece, or as a whole if an index must read it.</summary>
internal sealed class LargeRecord
{
    private readonly IEnumerator<int> _steps;

    /// <param name="states">The key's table.</param>
    /// <param name="key">The key.</param>
    /// <param name="image">Its state.</param>
    /// <param name="layer">The frozen layer that it is owed to.</param>
    /// <param name="buffer">For the bytes of a step.</param>
    public LargeRecord(StateTable states, string key, StateImage image, DiskMap layer, ArrayBufferWriter<byte> buffer)
    {
        (Key, Image, Layer) = (key, image, layer);
        _steps = image.Measure().Concat(Fill(states, buffer)).GetEnumerator();
    }

    public string Key { get; }

    public StateImage Image { get; }

    public DiskMap Layer { get; }

    /// <summary>Has taken the state so far, unless that goes into <see cref="State"/>.</summary>
    public StateCutter? Cutter { get; private set; }

    public byte[] State { get; private set; } = [];

    public bool IsComplete { get; private set; }

    /// <returns>The work that it has done, in bytes.</returns>
    public int Step() => _steps.MoveNext() ? _steps.Current : 0;

    private IEnumerable<int> Fill(StateTable states, ArrayBufferWriter<byte> buffer)
    {
        Cutter = states.Indexes is null ? Layer.BeginCut(new PackedKey().Encode(Key), Image.Changed, Image.Length) : null;
        State = Cutter is null ? GC.AllocateUninitializedArray<byte>(Image.Length) : [];
        int filled = 0;
        foreach ((ReadOnlyMemory<byte> bytes, int work) in Image.Read(buffer))
        {
            if (Cutter is null)
            {
                bytes.CopyTo(State.AsMemory(filled));
            }
            else
            {
                Cutter.Add(bytes.Span);
            }

            filled += bytes.Length;
            yield return work;
        }

        Invariant.Require(filled == Image.Length, $"key '{Key}' has {filled} of {Image.Length} bytes");
        IsComplete = true;
    }
}

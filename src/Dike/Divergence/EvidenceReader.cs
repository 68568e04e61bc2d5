using System.Buffers;
using Dike.Wire;

namespace Dike.Divergence;

/// <summary>Sends a <see cref="ReadEvidence"/> for one group to a node, and returns the value of the answer.</summary>
internal delegate Task<ReadOnlyMemory<byte>> AskReplica(string node, string key, int offset);

/// <summary>Reads the keys of one replica in order, a page at a time.</summary>
internal sealed class EvidenceReader(string node, AskReplica ask)
{
    private KeyHashPage? _page;
    private int _index;

    public string Node => node;

    /// <summary>The next key, or null at the end.</summary>
    public string? Next => _index < _page!.Keys.Length ? _page.Keys[_index].Key : null;

    /// <summary>Makes <see cref="Next"/> valid. False if the replica cannot be compared.</summary>
    public async ValueTask<bool> TryFillAsync()
    {
        if (_page is null || (Next is null && _page.Rest.Key.Length > 0))
        {
            ReadOnlyMemory<byte> answer = await ask(node, _page?.Rest.Key ?? "", ReadEvidence.Hashes).ConfigureAwait(false);
            (_page, _index) = (answer.IsEmpty ? null : Payloads.Decode(answer, KeyHashPage.Read), 0);
        }

        return _page is not null;
    }

    /// <summary>Takes a key that is not after <see cref="Next"/>.</summary>
    public KeyHash Take(string key) => key == Next ? _page!.Keys[_index++] : _page!.Rest with { Key = key };

    /// <summary>The state is empty if it is too large, or no longer has that hash.</summary>
    public async Task<(string Schema, byte[] State)> ReadStateAsync(KeyHash key)
    {
        var bytes = new ArrayBufferWriter<byte>();
        while (bytes.WrittenCount < 2 * ReadEvidence.MaxStateBytes
            && await ask(node, key.Key, bytes.WrittenCount).ConfigureAwait(false) is { IsEmpty: false } piece)
        {
            bytes.Write(piece.Span);
        }

        try
        {
            var reader = new WireReader(bytes.WrittenSpan);
            (string schema, byte[] state) = (reader.String(int.MaxValue), reader.Bytes(int.MaxValue));
            return (schema, KeyHash.Of(state) == key.Hash ? state : []);
        }
        catch (InvalidFrameException)
        {
            return ("", []);
        }
    }
}

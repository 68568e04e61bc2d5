using System.Text;
using Dike.Backup;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Migration;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Outboxes;
using Dike.Wire;

namespace Dike.Sql.Tables;

/// <summary>A row for each dead letter, as <c>dike outbox list</c> describes it.</summary>
/// <remarks>The rows wait for the end of the pass, because the erased keys and the outboxes' heads may come after a letter.</remarks>
/// <param name="manifest">The rings whose dead letters it lists.</param>
/// <param name="erasedSince">The erasures after the backup, if they are known.</param>
/// <param name="unread">The other rings. Any of their keys may be erased.</param>
internal sealed class DeadLetterRows(BackupManifest manifest, ErasureList? erasedSince, HashSet<string> unread) : IRowSource
{
    private readonly HashSet<ulong> _erased = [];
    private readonly Dictionary<int, OutboxHead> _heads = [];
    private readonly List<(string Ring, int Group, Dictionary<uint, string> Methods, OutboxItem Letter)> _letters = [];
    private long _hidden;
    private bool _hasUnreadPeers;

    public Layout Layout { get; } = RowBytes.LayoutOf(
        ("ring", RowBytes.Text),
        ("id", RowBytes.Text),
        ("kind", RowBytes.EnumOf<OutboxEntryKind>()),
        ("method", RowBytes.Text),
        ("peer_ring", RowBytes.Text),
        ("peer_key", RowBytes.Text),
        ("error", RowBytes.Text),
        ("failed_at", RowBytes.Time));

    public IEnumerable<string> Notes
    {
        get
        {
            if (_hidden > 0)
            {
                yield return FormattableString.Invariant(
                    $"Dead letters from or for erased keys are left out: {_hidden:N0}. 'dike outbox list' shows them.");
            }

            if (_hasUnreadPeers)
            {
                yield return "peer_key and error are null where peer_ring is not in the copy, because that key may be erased.";
            }
        }
    }

    public IEnumerable<(int Group, ItemReceiver Take)> Read(RowReceiver take)
    {
        _letters.Clear();
        return from writer in manifest.Writers()
               let methods = MethodsOf(writer.Schema.Sheet)
               from partition in writer.Partitions
               select (partition.Group, ReceiverOf(writer.Ring.Name, partition.Group, methods));
    }

    public void End(RowReceiver take)
    {
        _hidden = 0;
        foreach ((string ring, int group, Dictionary<uint, string> methods, OutboxItem letter) in _letters)
        {
            if (IsErased(KeyTag.Of(ring, letter.Key)) || IsErased(KeyTag.Of(letter.PeerRing, letter.PeerKey)))
            {
                _hidden++;
                continue;
            }

            bool hasPeer = letter is { Kind: not WorkKind.ParkedEvent, PeerRing.Length: > 0 };
            bool isPeerUnread = hasPeer && unread.Contains(letter.PeerRing);
            _hasUnreadPeers |= isPeerUnread;
            RowBytes row = new RowBytes()
                .AddText(ring)
                .AddText(new OutboxEntryId(group, letter.Sequence).ToString())
                .AddEnum((int)WorkListing.KindOf(letter))
                .AddText(WorkListing.MethodOf(letter, _heads.GetValueOrDefault(group) ?? new OutboxHead(), methods.GetValueOrDefault))
                .AddText(hasPeer ? letter.PeerRing : null)
                .AddText(hasPeer && !isPeerUnread ? letter.PeerKey : null)
                .AddText(isPeerUnread ? null : letter.Failure)
                .AddTime(new DateTimeOffset(letter.Since, TimeSpan.Zero));
            take(Encoding.UTF8.GetBytes(letter.Key), row.Written);
        }
    }

    private static Dictionary<uint, string> MethodsOf(ContractSheet sheet) =>
        sheet.Methods.Select(PublishedCalls.ContractOf).DistinctBy(method => method.Tag).ToDictionary(method => method.Tag, method => method.Name);

    private bool IsErased(ulong tag) => _erased.Contains(tag) || erasedSince?.Contains(tag) == true;

    private ItemReceiver ReceiverOf(string ring, int group, Dictionary<uint, string> methods) => (kind, _, fields) =>
    {
        var reader = new WireReader(fields);
        if (kind == BackupItemKind.ErasedKey)
        {
            reader.Skip(sizeof(long));
            _erased.Add(reader.UInt64());
        }
        else if (kind == BackupItemKind.OutboxHead)
        {
            _heads[group] = OutboxHead.Read(ref reader);
        }
        else if (kind == BackupItemKind.Outbox && OutboxCodec.Read(ref reader) is { Failure: not null } letter)
        {
            _letters.Add((ring, group, methods, letter));
        }
    };
}

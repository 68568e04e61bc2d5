using System.Buffers;
using System.Collections.Immutable;
using Dike.Node.Persistence;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Identity;

/// <summary>
/// The last start seen of each incarnation, kept durably. A start that does not descend from it runs on an old copy of the data directory, and
/// has forgotten votes. Only the copy is fenced, never the original. Safe from any thread.
/// </summary>
internal sealed class PeerBoots
{
    /// <summary>The name of the document.</summary>
    public const string DocumentName = "peer-boots";

    /// <summary>Format 1 had no mark of who is barred, format 2 no start ids; both are read, and written anew as this one.</summary>
    private const byte Format = 3;

    private readonly Lock _gate = new();
    private readonly DataDirectory _directory;
    private readonly SortedDictionary<ulong, Seen> _seen = [];
    private long _moment;

    /// <exception cref="LogDamagedException">The document is damaged.</exception>
    /// <exception cref="InvalidFrameException">The document is of another format.</exception>
    public PeerBoots(DataDirectory directory)
        : this(directory, directory.ReadDocument(DocumentName))
    {
    }

    /// <param name="directory">Where the document is.</param>
    /// <param name="document">What it says; null if nobody was seen yet.</param>
    public PeerBoots(DataDirectory directory, byte[]? document)
    {
        _directory = directory;
        if (document is not null)
        {
            Read(document);
        }
    }

    /// <summary>Now, as <see cref="Refuse"/> wants to know it: to be taken before a connection is made or answered.</summary>
    public long Moment => Interlocked.Read(ref _moment);

    /// <summary>Writes a list of nobody, unless there is one: from its founding on a member has it, so that one that was deleted is noticed.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public static void Begin(DataDirectory directory)
    {
        if (directory.ReadDocument(DocumentName) is null)
        {
            Write(directory, []);
        }
    }

    /// <summary>Writes a list of nobody in place of whatever there is: all others are given up.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public static void Renew(DataDirectory directory) => Write(directory, []);

    /// <summary>Why a member with this boot does not count, or null; what was learned from it is durable before this returns.</summary>
    /// <param name="name">The member, for the message.</param>
    /// <param name="incarnation">Its incarnation.</param>
    /// <param name="boot">The boot it names.</param>
    /// <param name="startId">The id of that start.</param>
    /// <param name="connected">The <see cref="Moment"/> at which its connection began.</param>
    /// <param name="earlier">The ids of the starts before it, the last one first.</param>
    /// <exception cref="IOException">The document could not be written.</exception>
    public string? Refuse(string name, ulong incarnation, ulong boot, ulong startId, long connected, ImmutableArray<ulong> earlier)
    {
        lock (_gate)
        {
            bool isKnown = _seen.TryGetValue(incarnation, out Seen seen);
            if (isKnown && boot == seen.Boot && startId == seen.StartId)
            {
                return null;
            }

            // On a connection older than the higher boot the lower one is no proof: the member was restarted while its Hello waited to be read.
            // Only what was said after the higher boot had been seen can have been said by a copy. Two starts of one number are proof at any time:
            // a start is counted durably before it says a word.
            if (isKnown && boot < seen.Boot && seen.Since > connected)
            {
                return $"node '{name}' has been restarted since it made this connection: start {boot}, seen at start {seen.Boot}";
            }

            if (isKnown && !seen.Precedes(boot, earlier))
            {
                if (!seen.HasCopy)
                {
                    Remember(incarnation, seen with { HasCopy = true });
                }

                return Barred(name, seen.Boot);
            }

            Remember(incarnation, new Seen(boot, startId, Moment + 1, seen.HasCopy));
            return null;
        }
    }

    /// <summary>Whether <see cref="Refuse"/> would refuse this start. Notes nothing.</summary>
    public bool Contradicts(PeerStart peer)
    {
        lock (_gate)
        {
            return _seen.TryGetValue(peer.Incarnation, out Seen seen) && peer.StartId != seen.StartId && !seen.Precedes(peer.Boot, peer.Earlier);
        }
    }

    private static string Barred(string name, ulong highest) =>
        $"node '{name}' was seen at its {highest}. start, and then came one that does not follow it: its data directory is an old copy, "
        + "which has lost votes and is barred for good. Start the node on its newest directory or with an empty data directory. "
        + "To copy a cluster, use 'dike backup create' and 'dike backup restore'";

    private void Remember(ulong incarnation, Seen seen)
    {
        var next = new SortedDictionary<ulong, Seen>(_seen) { [incarnation] = seen };
        Write(_directory, next);
        // Only what is durable is known: otherwise a failed write would let the next caller rely on it.
        _seen[incarnation] = seen;
        Interlocked.Exchange(ref _moment, Math.Max(Moment, seen.Since));
    }

    private void Read(byte[] document)
    {
        var reader = new WireReader(document);
        byte format = reader.Byte();
        if (format is not (1 or 2))
        {
            Documents.RequireFormat(format, Format, "list of boots");
        }

        int count = reader.Count(2 * sizeof(ulong));
        for (int index = 0; index < count; index++)
        {
            ulong incarnation = reader.UInt64();
            ulong boot = reader.UInt64();
            bool hasCopy = format != 1 && reader.Byte() != 0;
            // Builds that wrote no start ids did not understand greetings with one: whoever they saw has been started anew since, with a higher boot.
            ulong startId = format is 1 or 2 ? 0 : reader.UInt64();
            // Seen by an earlier run of this node, so before every connection of this one.
            _seen.Add(incarnation, new Seen(boot, startId, Since: 0, hasCopy));
        }

        reader.End();
    }

    private static void Write(DataDirectory directory, SortedDictionary<ulong, Seen> all)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.Byte(Format);
        writer.UInt32((uint)all.Count);
        foreach ((ulong incarnation, Seen seen) in all)
        {
            writer.UInt64(incarnation);
            writer.UInt64(seen.Boot);
            writer.Byte(seen.HasCopy ? (byte)1 : (byte)0);
            writer.UInt64(seen.StartId);
        }

        directory.WriteDocument(DocumentName, output.WrittenSpan);
    }

    /// <summary>What is known of one incarnation.</summary>
    private readonly record struct Seen(ulong Boot, ulong StartId, long Since, bool HasCopy)
    {
        /// <summary>A copy that is restarted often enough outruns the list of starts. So once one was met, only a proof of descent counts.</summary>
        public bool Precedes(ulong boot, ImmutableArray<ulong> earlier) =>
            boot > Boot && (StartId != 0 && boot - Boot <= (ulong)earlier.Length ? earlier[(int)(boot - Boot) - 1] == StartId : !HasCopy);
    }
}

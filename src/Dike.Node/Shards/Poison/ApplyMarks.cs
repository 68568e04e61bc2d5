using System.Buffers;
using System.Globalization;
using Dike.Node.Groups.Poison;
using Dike.Node.Identity;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// How the last run of this node ended, and what its groups were applying then. Documents of their own, because the journal must be read before a command is applied, and a
/// command that kills the process must be known before it is applied again. Used on the shard's thread; written only after an unclean start. What a full disk has no space for is written later; a
/// group waits for its mark until then.
/// </summary>
internal sealed class ApplyMarks : IMarkStore
{
    private const string StoppedDocument = "stopped";
    private const byte Format = 1;
    private const int MaxEvidenceBytes = 64 << 10;

    private readonly DataDirectory _directory;
    private readonly ShardQueue _queue;
    private readonly ulong _boot;
    private readonly bool _isUnclean;
    private readonly Action<string> _onIgnored;

    // Documents that found no space, by name, and what follows once they are written.
    private readonly SortedDictionary<string, (byte[] Content, Action OnWritten)> _late = new(StringComparer.Ordinal);

    /// <param name="directory">Where the documents are.</param>
    /// <param name="identity">This node, with the number of this start.</param>
    /// <param name="queue">Takes word of marks that are durable.</param>
    /// <param name="onIgnored">Told the path of each document that is damaged and can be done without.</param>
    /// <exception cref="InvalidFrameException">A document is of another format.</exception>
    public ApplyMarks(DataDirectory directory, NodeIdentity identity, ShardQueue queue, Action<string>? onIgnored = null)
    {
        _directory = directory;
        _queue = queue;
        _onIgnored = onIgnored ?? (static _ => { });
        _boot = identity.Boot;
        _isUnclean = _boot > 1 && LastStopped() != _boot - 1;
    }

    /// <summary>Whether the replica of a group was found to differ from the majority and stays stopped.</summary>
    public static bool IsRefuted(DataDirectory directory, GroupId group) => directory.ReadDocument(RefutationOf(group)) is not null;

    public GroupStart Read(GroupId group)
    {
        string? refutation = ReadRefutation(group);
        bool isLost = false;
        if (Documents.ReadUnlessLost(_directory, NameOf(group), _onIgnored + (_ => isLost = true)) is not { } document)
        {
            // A mark that is lost may have been open: the start takes the care of one after a crash, and finds the command anew.
            return new GroupStart(_isUnclean || isLost, ApplyMark.None) { Refutation = refutation };
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "apply mark");
        var mark = new ApplyMark(new Slot(reader.Int64()), new Slot(reader.Int64()), reader.Int32());
        reader.End();
        return new GroupStart(_isUnclean, mark) { Refutation = refutation };
    }

    /// <exception cref="IOException">The mark could not be written.</exception>
    public void Save(GroupId group, ApplyMark mark)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.Byte(Format);
        writer.Int64(mark.From.Value);
        writer.Int64(mark.To.Value);
        writer.Int32(mark.Attempt);
        Write(NameOf(group), output.WrittenSpan.ToArray(), () =>
        {
            if (mark != ApplyMark.None)
            {
                _queue.Post(new MarkSaved(group, mark));
            }
        });
    }

    /// <exception cref="IOException">It could not be written.</exception>
    public void SaveRefutation(GroupId group, string evidence)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.Byte(Format);
        writer.String(evidence);
        Write(RefutationOf(group), output.WrittenSpan.ToArray(), static () => { });
    }

    public void Clear(GroupId group)
    {
        foreach (string name in (string[])[NameOf(group), RefutationOf(group)])
        {
            _late.Remove(name);
            _directory.DeleteDocument(name);
        }
    }

    /// <summary>Tries again to write what found no space.</summary>
    /// <exception cref="IOException">It could not be written, for another reason.</exception>
    public void WriteLate()
    {
        foreach ((string name, (byte[] content, Action onWritten)) in _late.ToArray())
        {
            Write(name, content, onWritten);
        }
    }

    /// <summary>Notes that the node stops by itself. Its journal is closed by then.</summary>
    public void Stopped()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.Byte(Format);
        writer.UInt64(_boot);
        try
        {
            _directory.WriteDocument(StoppedDocument, output.WrittenSpan);
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            // The next start then counts as one after a crash: it takes more care and nothing else.
        }
    }

    private void Write(string name, byte[] content, Action onWritten)
    {
        _late.Remove(name);
        try
        {
            _directory.WriteDocument(name, content);
        }
        catch (DiskFullException)
        {
            _late.Add(name, (content, onWritten));
            return;
        }

        onWritten();
    }

    private ulong LastStopped()
    {
        if (Documents.ReadUnlessLost(_directory, StoppedDocument, _onIgnored) is not { } document)
        {
            return 0;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "note of the last stop");
        ulong boot = reader.UInt64();
        reader.End();
        return boot;
    }

    private string? ReadRefutation(GroupId group)
    {
        string name = RefutationOf(group);
        if (_directory.ReadDocument(name) is not { } document)
        {
            return null;
        }

        var reader = new WireReader(document);
        Documents.RequireFormat(reader.Byte(), Format, "note of a difference");
        string evidence = reader.String(MaxEvidenceBytes);
        reader.End();
        return $"{evidence} Run 'dike reseed', or start the node with an empty directory, so that it comes back from the others' state. "
            + "If the cause is gone and the log alone can make "
            + $"the state right again, remove '{name}.dike' from its directory instead: it is compared with the others as soon as it meets them.";
    }

    private static string RefutationOf(GroupId group) => string.Create(CultureInfo.InvariantCulture, $"diverged-{group.Value}");

    private static string NameOf(GroupId group) => string.Create(CultureInfo.InvariantCulture, $"applying-{group.Value}");
}

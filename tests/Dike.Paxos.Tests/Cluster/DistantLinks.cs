namespace Dike.Paxos.Tests.Cluster;

/// <summary>Runs a <see cref="TestCluster"/> over links that take time and lose nothing. Made before its members start: it has to see each message leave.</summary>
internal sealed class DistantLinks
{
    private readonly TestCluster _cluster;
    private readonly Dictionary<PeerMessage, long> _sentAt = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<(ReplicaId From, ReplicaId To), long> _busyUntil = [];

    public DistantLinks(TestCluster cluster)
    {
        _cluster = cluster;
        cluster.OnSend = OnSend;
    }

    public int OneWayMs { get; set; }

    /// <summary>How long a byte of a <see cref="LogChunk"/> takes on its link. Chunks wait for each other; all else is small and goes by them.</summary>
    public int MsPerByte { get; set; }

    public int Prepares { get; private set; }

    /// <summary>How many bytes of entries were sent in chunks.</summary>
    public long ChunkBytes { get; private set; }

    public void Run(int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            for (int pair = 0; pair < _cluster.Size * _cluster.Size; pair++)
            {
                DeliverWhatIsDue(pair / _cluster.Size, pair % _cluster.Size);
            }

            foreach (int index in Enumerable.Range(0, _cluster.Size).Where(index => _cluster[index].IsRunning))
            {
                _cluster.Tick(index);
                while (_cluster[index].Unsynced > 0)
                {
                    _cluster.Sync(index, _cluster[index].Unsynced);
                }
            }

            _cluster.Pass(TestCluster.TickMs);
        }
    }

    private void DeliverWhatIsDue(int from, int to)
    {
        List<PeerMessage> link = _cluster.Link(from, to);
        while (link.FindIndex(message => _sentAt[message] + OneWayMs <= _cluster.NowMs) is >= 0 and int due)
        {
            PeerMessage message = link[due];
            link.RemoveAt(due);
            _cluster.Deliver(from, to, message);
        }
    }

    private void OnSend(ReplicaId from, ReplicaId to, PeerMessage message)
    {
        Prepares += message is Prepare ? 1 : 0;
        _sentAt[message] = _cluster.NowMs;
        if (message is LogChunk { Batches.IsEmpty: false } chunk)
        {
            long bytes = chunk.Batches.Sum(batch => batch.Payload.Length);
            ChunkBytes += bytes;
            _sentAt[message] = _busyUntil[(from, to)] = Math.Max(_busyUntil.GetValueOrDefault((from, to)), _cluster.NowMs) + (bytes * MsPerByte);
        }
    }
}

using System.Collections.Immutable;
using Dike.Client;
using Dike.Json;
using Dike.Wire;

namespace Dike.Inspection;

/// <summary>An operator's reads of the application, which need no machine's assembly. Keys and state are read like queries.</summary>
internal sealed class Inspector(IDikeAdmin admin, CancellationToken cancellationToken)
{
    public const string Setting = "Dike:Access:ShowData";
    public const int DefaultKibibytes = 64;

    private static readonly MethodContract Keys = new(0, "Keys", IsQuery: true, Consistency.Linearizable, "");
    private static readonly MethodContract State = new(0, "State", IsQuery: true, Consistency.Linearizable, "");

    private readonly ToolChannel _tools = ToolChannel.Of(admin);

    public async Task<ActivityReport> ReadActivityAsync(string node, bool wantsData, TimeSpan timeout)
    {
        var request = new ToolRequest("The activity request", (correlation, _, _) => new GetActivity(correlation, wantsData))
        {
            Node = node,
            Timeout = timeout,
        };
        return Payloads.Decode((await _tools.CallAsync(request, cancellationToken).ConfigureAwait(false)).Value, ActivityReport.Read);
    }

    /// <summary>Keys in ordinal order over the whole ring, and whether more follow.</summary>
    /// <exception cref="DikeConfigurationException">The ring or a key is invalid.</exception>
    public async Task<(List<string> Keys, bool HasMore)> ListKeysAsync(string name, KeyRange range)
    {
        Array.ForEach(Array.FindAll([range.Prefix, range.After], key => key.Length > 0), RequireKey);
        RingRoute ring = await FindRingAsync(name).ConfigureAwait(false);
        var merge = new PageMerge<string>(range.Count + 1, ring.Partitions.Length);

        // A node continues directly after the given key, so one that sorts before the prefix would end the page.
        string start = string.CompareOrdinal(range.After, range.Prefix) < 0 ? "" : range.After;
        ScanPage<string>[] first = await _tools.ForEachAsync(RingPartition.AllOf([ring]), at => ReadAsync(at.Partition, start, merge.Share))
            .ConfigureAwait(false);
        foreach ((int index, ScanPage<string> page) in first.Index())
        {
            merge.Add(index, page);
        }

        while (merge.Advance() is var (partition, after))
        {
            merge.Add(partition, await ReadAsync(partition, after, merge.Missing).ConfigureAwait(false));
        }

        return ([.. merge.Items.Take(range.Count)], merge.Missing == 0);

        async Task<ScanPage<string>> ReadAsync(int partition, string after, int limit)
        {
            Scan scan = new Scan(ScanKind.InspectKeys, range.Prefix, after).Limited(limit, skipsRejected: false);
            CallResult answer = await AskAsync(ring, Keys, "*", new Aim(scan, partition, null) { Ring = ring }).ConfigureAwait(false);
            return new ScanPage<string>(answer.Value.Span, scan.Kind, static (key, _) => key);
        }
    }

    /// <summary>Begins a look-up in an index, by the definition that a node has published.</summary>
    /// <exception cref="DikeConfigurationException">There is no such ring or index.</exception>
    /// <exception cref="ArgumentException">A value does not fit the index.</exception>
    public async Task<IndexScan<string>> LookUpAsync(string name, string index, Func<IndexDefinition, IndexQuery> ask)
    {
        RingRoute ring = await FindRingAsync(name).ConfigureAwait(false);
        IndexDefinition[] all = IndexDefinition.AllIn(_tools.Contract(ring.Machine)?.Text ?? "", ring.Machine);
        IndexDefinition definition = Names.Find(all, one => one.Name, index) ?? throw new DikeConfigurationException(
            $"{ring.Machine} has no index '{index}'. It has: {string.Join(", ", all.Select(one => $"{one}").DefaultIfEmpty("none"))}.",
            CommandId.None);
        var request = new KeyedRequest(ring.Name, ring.Machine, Keys, Keys.Consistency, "*", default, null) { Timeout = _tools.Timeout };
        return new IndexScan<string>(_tools.Shell, request, ScanKind.InspectIndex, ask(definition), static (key, _) => key, cancellationToken);
    }

    /// <summary>Null if the key has no state.</summary>
    /// <exception cref="DikeConfigurationException">The ring or the key is invalid.</exception>
    public async Task<KeyState?> ReadStateAsync(string name, string key, int kibibytes = DefaultKibibytes)
    {
        RequireKey(key);
        return await ReadStateAsync(await FindRingAsync(name).ConfigureAwait(false), key, kibibytes).ConfigureAwait(false);
    }

    public async Task<KeyState?> ReadStateAsync(RingRoute ring, string key, int kibibytes)
    {
        var aim = new Aim(new Scan(ScanKind.InspectState).Limited(kibibytes, skipsRejected: false), null, null);
        CallResult answer = await AskAsync(ring, State, key, aim).ConfigureAwait(false);
        return answer.Value.IsEmpty ? null : KeyState.Read(answer.Value.Span, ring.Machine);
    }

    public async Task<KeyWork> ReadWorkAsync(RingRoute ring, string key) =>
        Payloads.Decode(await AskLeaderAsync(ring, key, ScanKind.InspectWork).ConfigureAwait(false), KeyWork.Read);

    public async Task<ImmutableArray<AttemptReport>> ReadAttemptsAsync(RingRoute ring, string key) =>
        Payloads.Decode(await AskLeaderAsync(ring, key, ScanKind.InspectAttempts).ConfigureAwait(false), AttemptReport.ReadAll);

    public static void RequireKey(string key)
    {
        if (KeyRing.Invalid(key) is { } fault)
        {
            throw new DikeConfigurationException($"'{ErrorText.ShortKey(key)}' is not a valid key: {fault}.", CommandId.None);
        }
    }

    public Task<CallResult> AskAsync(RingRoute ring, MethodContract method, string key, Aim? aim) => _tools.CallAsync(
        new KeyedRequest(ring.Name, ring.Machine, method, method.Consistency, key, default, null) { Aim = aim, Timeout = _tools.Timeout },
        cancellationToken);

    public async Task<RingRoute> FindRingAsync(string name)
    {
        RoutingTable table = await admin.GetCompleteRoutesAsync(ring: null, cancellationToken).ConfigureAwait(false);
        RingRoute[] similar = [.. table.Rings.Where(ring => ring.Name.Equals(name, StringComparison.OrdinalIgnoreCase))];
        string all = string.Join(", ", table.Rings.Select(ring => ring.Name).DefaultIfEmpty("none"));
        return Array.Find(similar, ring => similar.Length == 1 || ring.Name == name)
            ?? throw new DikeConfigurationException($"There is no ring '{name}'. The cluster has: {all}.", CommandId.None);
    }

    private async Task<ReadOnlyMemory<byte>> AskLeaderAsync(RingRoute ring, string key, ScanKind kind) =>
        (await AskAsync(ring, State, key, new Aim(new Scan(kind), null, null)).ConfigureAwait(false)).Value;
}

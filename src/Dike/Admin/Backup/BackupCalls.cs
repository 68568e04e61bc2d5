using Dike.Client;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>Sends the steps of one backup or restore. The client finds leaders and repeats each step until its timeout.</summary>
/// <param name="Tools">The client.</param>
/// <param name="Subject">What error messages call the job.</param>
/// <param name="Id">The backup.</param>
/// <param name="Token">Cancels all steps.</param>
internal sealed record BackupCalls(ToolChannel Tools, string Subject, ulong Id, CancellationToken Token)
{
    private const int LongestPauseMs = 32;

    public TimeSpan Timeout { get; init; } = Tools.Settings.Timeout;

    public int MaxPayloadBytes => Math.Min(BackupCall.MaxPayloadBytes, Tools.Settings.MaxFrameBytes / 2);

    public Task<CallResult> ToNodeAsync(string node, BackupAction action, long number = 0, ReadOnlyMemory<byte> payload = default) =>
        Tools.CallAsync(Request($"{Subject} on node '{node}'", action, number, payload) with { Node = node }, Token);

    public Task<CallResult> ToLeaderAsync(RingPartition at, BackupAction action, long number = 0, ReadOnlyMemory<byte> payload = default) =>
        Tools.CallAsync(Request($"{Subject} of {at}", action, number, payload) with { Ring = at.Ring, Partition = at.Partition }, Token);

    /// <summary>A node of release 0.6 is asked for whole rings. Its answer announces what it sends.</summary>
    public Task<CallResult> CaptureAsync(RingPartition at, long memoryBytes, CaptureRequest capture)
    {
        ToolRequest whole = Of(capture with { Parts = [] });
        return Tools.CallAsync(Of(capture) with { Ring = at.Ring, Partition = at.Partition, Below = (FeatureLevels.ChosenParts, whole.Make) }, Token);

        ToolRequest Of(CaptureRequest wanted) => Request($"{Subject} of {at}", BackupAction.Capture, memoryBytes, Payloads.Encode(wanted.Write));
    }

    /// <summary>The routing table with every ring that was created before this call.</summary>
    public async Task<RoutingTable> ReadRingsAsync()
    {
        CallResult answer = await Tools.CallAsync(Request(Subject, BackupAction.Rings, 0), Token).ConfigureAwait(false);
        return Payloads.Decode(answer.Value, Routes.Read).Table;
    }

    public Task<NodeBuild[]> DescribeAsync(IEnumerable<string> nodes, int level) => Tools.ForEachAsync(
        nodes.ToArray(),
        async node => Payloads.Decode((await ToNodeAsync(node, BackupAction.Describe, level).ConfigureAwait(false)).Value, NodeBuild.Read));

    /// <summary>Sends a step that is answered with the partition's status.</summary>
    public async Task<RestoreStatus> StatusAsync(RingPartition at, BackupAction action, long number = 0, ReadOnlyMemory<byte> payload = default) =>
        Payloads.Decode((await ToLeaderAsync(at, action, number, payload).ConfigureAwait(false)).Value, RestoreStatus.Read);

    /// <summary>Repeats a call until its answer is the expected one, for at most <see cref="Timeout"/>.</summary>
    public async Task<T> UntilAsync<T>(Func<Task<T>> call, Predicate<T> isDone, string what)
    {
        long start = Tools.Time.GetTimestamp();
        int pauseMs = 1;
        T answer = await call().ConfigureAwait(false);
        for (bool isLate = false; !isDone(answer); isLate = Tools.Time.GetElapsedTime(start) > Timeout)
        {
            if (isLate)
            {
                throw new DikeUnavailableException(
                    $"{Subject} timed out waiting for {what}. Check 'dike status', then run it again.", CommandId.None, Outcome.Unknown);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), Tools.Time, Token).ConfigureAwait(false);
            pauseMs = Math.Min(2 * pauseMs, LongestPauseMs);
            answer = await call().ConfigureAwait(false);
        }

        return answer;
    }

    private ToolRequest Request(string name, BackupAction action, long number, ReadOnlyMemory<byte> payload = default) =>
        new(name, (correlation, group, timeoutMs) => new BackupCall(correlation, group, action, Id, number, timeoutMs, payload))
        {
            Timeout = Timeout,
            Writes = BackupCall.IsLogged(action),
        };
}

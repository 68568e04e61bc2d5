using Dike.Compatibility;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Outboxes;

namespace Dike.Testing.Workloads;

/// <summary>An operator who notes the signals in dead letters and discards them, so that they do not fill a small outbox.</summary>
internal sealed class SignalClerk(SimulationContext run)
{
    private readonly Dictionary<long, int> _guests = [];

    /// <summary>The number of the guest in each dead letter that the <see cref="Tab"/> has had.</summary>
    public IEnumerable<int> Guests => _guests.Values;

    private IEnumerable<(RingCore Replica, OutboxItem Letter)> Letters =>
        from replica in run.Cluster.Replicas
        where replica.IsLeader
        from letter in replica.AppliedRing.Outbox.DeadLetters.All
        where replica.AppliedRing.Contract.Find(letter.Method)?.Name.StartsWith(GeneratedCommands.SignalPrefix, StringComparison.Ordinal) == true
        select (replica, letter);

    public async Task SweepAsync()
    {
        List<string> ids = [];
        foreach ((RingCore replica, OutboxItem letter) in Letters)
        {
            ids.Add(new OutboxEntryId(replica.AppliedRing.Description.Group.Value, letter.Sequence).ToString());
            if (replica.Machine == nameof(Tab))
            {
                _guests[letter.Source.Sequence] = BitConverter.ToInt32(letter.Arguments.Span[^sizeof(int)..]);
            }
        }

        try
        {
            await Task.WhenAll(ids.Select(id => run.Client.Admin.DiscardOutboxEntryAsync(id))).ConfigureAwait(true);
        }
        catch (DikeException error) when (error is not CommandFailedException)
        {
            run.Cluster.Note($"sweep of signals: {error.Message}");
        }
    }

    /// <summary>Sweeps until some work has ended, and no leader has such a dead letter.</summary>
    public async Task SweepDuringAsync(Task work)
    {
        for (int look = 0; !work.IsCompleted || Letters.Any(); look += work.IsCompleted ? 1 : 0)
        {
            run.Require(look < 300, "The dead letter of a signal cannot be discarded.");
            await SweepAsync().ConfigureAwait(true);
            await Task.Delay(TimeSpan.FromMilliseconds(100), run.Time).ConfigureAwait(true);
        }

        await work.ConfigureAwait(true);
    }
}

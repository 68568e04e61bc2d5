using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>One drawn workflow with its children: does what callers and operators do, and checks the rule of a cancel on what has happened.</summary>
public sealed class Performance(string key, ImmutableArray<Statement> script, Desk desk)
{
    /// <summary>The paths of stopped scopes, and how many attempts there had been when each was seen to stop.</summary>
    private readonly Dictionary<string, int> _stopped = [];
    private int _pings;
    private bool _isTerminated;

    public string Key => key;

    public override string ToString() => $"{key} {Script.Describe(script, script.Length - 1)}";

    public Task StartAsync(IDikeClient client) => client.Player(key).StartPlayAsync(script, script.Length - 1);

    public async Task PingAsync(IDikeClient client)
    {
        if (await RejectionAsync(client.Player(key).SignalAsync(new Ping())) is null)
        {
            _pings++;
        }
    }

    public async Task CancelAsync(IDikeClient client)
    {
        if (await RejectionAsync(client.Player(key).CancelAsync()) is null)
        {
            _stopped.TryAdd(key, desk.Attempts.Count);
        }
    }

    /// <summary>Notes the scopes that have stopped, and follows the advice of a failure.</summary>
    /// <returns>Whether the instance has ended.</returns>
    public async Task<bool> TendAsync(IDikeClient client, string instance, WorkflowStatus status, bool retries)
    {
        foreach (string path in NotesOf(status, "late").Concat(NotesOf(status, "raced")))
        {
            _stopped.TryAdd(path, desk.Attempts.Count);
        }

        if (status.Phase != WorkflowPhase.Failed)
        {
            return status.Phase != WorkflowPhase.Running;
        }

        // The list of instances may be a moment old.
        IPlayer player = client.Player(instance);
        string advice = new WorkflowFailedException(await player.StatusAsync()).Message;
        if (retries && advice.Contains("you can also fix the cause and retry it", StringComparison.Ordinal))
        {
            advice = await RejectionAsync(player.RetryAsync()) is { RejectionCode: "cannot-resume" } rejection ? rejection.Message : "";
        }

        Task? followed = advice switch
        {
            _ when advice.Contains("mode Terminate", StringComparison.Ordinal) => TerminateAsync(player),
            _ when advice.Contains("finishes the compensation", StringComparison.Ordinal) => player.RetryAsync(),
            _ when advice.Contains("ancel it", StringComparison.Ordinal) => player.CancelAsync(),
            _ => null,
        };

        // A parent may have ended its child meanwhile.
        if (followed is not null && await RejectionAsync(followed) is { } refusal && (await player.StatusAsync()).Phase == WorkflowPhase.Failed)
        {
            string next = new WorkflowFailedException(await player.StatusAsync()).Message;
            Require(advice != next, $"{instance} was told '{advice}', and then '{refusal.Message}'");
        }

        return false;
    }

    public void Check(IReadOnlyDictionary<string, WorkflowStatus> instances, DikeOutboxEntry[] deadSignals)
    {
        (string Path, Guid Id)[] attempts = [.. desk.Attempts];
        foreach ((string scope, int before) in _stopped)
        {
            // A child hears of a cancel a moment later, by a message.
            string? late = attempts.Skip(before).Select(one => one.Path).FirstOrDefault(path =>
                path.StartsWith(scope, StringComparison.Ordinal) && !path.AsSpan(scope.Length).ContainsAny("FCk"));
            Require(late is null, $"{late} was tried after {scope} had stopped");
        }

        string? repeated = attempts.Where(one => IsOwn(one.Path)).Distinct().CountBy(one => one.Path).FirstOrDefault(one => one.Value > 1).Key;
        Require(repeated is null, $"{repeated} was called under two ids");

        WorkflowStatus root = instances[key];
        int unread = Regex.Match(root.Error ?? "", @"(\d+) unread") is { Success: true } note ? int.Parse(note.Groups[1].Value, null) : 0;
        Require(NotesOf(root, "ping").Count() + unread == _pings, $"of {_pings} signals, some are lost: {root}");
        Require(deadSignals.Count(letter => letter.Key == key) == unread, $"of {unread} unread signals, some have no dead letter: {root}");
        if (!_isTerminated)
        {
            CheckEnds([.. instances.Where(one => IsOwn(one.Key)).Select(one => one.Value)]);
        }
    }

    /// <summary>A restore loses what has happened since the backup, except for the ids that the service has seen.</summary>
    public Action Checkpoint()
    {
        (int pings, string[] stopped) = (_pings, [.. _stopped.Keys]);
        return () =>
        {
            _pings = pings;
            _stopped.Clear();
            Array.ForEach(stopped, scope => _stopped[scope] = desk.Attempts.Count);
        };
    }

    private static IEnumerable<string> NotesOf(WorkflowStatus status, string what) =>
        from note in (status.Progress ?? "").Split(';') where note.StartsWith(what + " ", StringComparison.Ordinal) select note.Split(' ')[1];

    private static async Task<CommandRejectedException?> RejectionAsync(Task call)
    {
        try
        {
            await call;
            return null;
        }
        catch (CommandRejectedException rejection)
        {
            return rejection;
        }
    }

    private void CheckEnds(WorkflowStatus[] instances)
    {
        string[] ended = [.. instances.SelectMany(status => NotesOf(status, "finally"))];
        string[] kept = [.. instances.SelectMany(status => NotesOf(status, "kept"))];
        Require(ended.Distinct().Count() == ended.Length, "a finally has run twice");
        foreach (string entered in instances.SelectMany(status => NotesOf(status, "try")).Except(ended))
        {
            // As in any C# code, a block ends early if one of its own steps throws.
            Require(desk.HasFailedIn(entered + "F"), $"the finally of {entered} has not run to its end");
        }

        foreach (string paid in desk.Served.Where(path => IsOwn(path) && path.EndsWith('$') && !path.EndsWith("F$", StringComparison.Ordinal)))
        {
            string payment = paid.TrimEnd('$');
            Require(kept.Contains(payment) != desk.Served.Contains(payment + "F$"), $"the money of {payment} does not add up");
        }

        Require(kept.All(payment => desk.Served.Contains(payment + "$")), "work was kept that nobody has paid for");
    }

    private Task TerminateAsync(IPlayer player)
    {
        _isTerminated = true;
        return player.CancelAsync(WorkflowCancelMode.Terminate);
    }

    private bool IsOwn(string path) => path.StartsWith(key, StringComparison.Ordinal);

    private void Require(bool holds, string fault) => Assert.True(holds, $"{this}: {fault}.");
}

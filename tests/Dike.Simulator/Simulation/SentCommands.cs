namespace Dike.Testing.Simulation;

/// <summary>
/// The commands of a run, in the order in which they first went out, for whoever sends one of them again: at once, long after its answer, or after its session is gone. A copy must never
/// take effect again, wherever and whenever it comes, and whoever is answered must be told what the user was told.
/// One is counted as a command of its own: a copy under an id that the client has given up because its session was refused as starting in the future. It may open that session later. Only a
/// network that repeats parts of a connection makes such copies; TCP does not. Owned by <see cref="SimulatedWorkload"/>.
/// </summary>
internal sealed class SentCommands(SimulatedWorld world, DeterministicRandom random)
{
    /// <summary>How far back a recent command lies: what a new leader may hold and not have applied yet.</summary>
    private const int Recent = 8;

    /// <summary>How far apart the copies of recent commands are sent at most. A leader decides what it was left with within a few milliseconds.</summary>
    private const int GapUs = 300;

    private readonly List<SentCommand> _all = [];

    public void Add(SentCommand command) => _all.Add(command);

    /// <summary>Sends a copy of any command so far to a node.</summary>
    /// <returns>Whether one was sent.</returns>
    public bool SendOld(SimulatedNode to) => _all.Count > 0 && Send(_all[random.Next(_all.Count)], to);

    /// <summary>
    /// Sends copies of a log's latest commands to a node, the last one first: a new leader may hold them and not know yet what became of
    /// them, and one that acknowledges the answer of another may so get its slot before a copy of that one.
    /// </summary>
    public void SendLatest(int log, SimulatedNode to)
    {
        int left = Recent;
        int delay = 0;
        for (int index = _all.Count - 1; index >= 0 && left > 0; index--)
        {
            SentCommand command = _all[index];
            if (command.Last is { } call && world.Rings.LogOf(call.Group) == log)
            {
                left--;
                delay += random.Next(GapUs);
                world.Time.In(delay, () => Send(command, to));
            }
        }
    }

    /// <summary>Sends a copy of a command to a node, from somebody who only holds its answer against what the user was told.</summary>
    /// <returns>Whether it was sent.</returns>
    public bool Send(SentCommand command, SimulatedNode to)
    {
        if (!to.IsAlive || !command.MayBeCopied)
        {
            return false;
        }

        world.Direct.Send(to, command.Copy(), answer =>
        {
            if (command.Contradiction(answer) is { } contradiction)
            {
                world.Observer.Fail(contradiction);
            }
        });
        return true;
    }
}

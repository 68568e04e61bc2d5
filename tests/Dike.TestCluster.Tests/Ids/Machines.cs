using Dike.Workflows;

namespace Dike.TestCluster.Tests.Ids;

public sealed record Drawn(Guid First, Guid Second, long Number);

[StateMachine]
public sealed partial class Mint
{
    private readonly List<Drawn> _drawn = [];

    [Command]
    public Drawn Draw(CommandContext context)
    {
        _drawn.Add(new Drawn(context.NewGuid(), context.NewGuid(), context.Random.NextInt64(long.MaxValue)));
        return _drawn[^1];
    }

    [Command]
    public void DrawAt(DateTimeOffset time, CommandContext context) => context.At(this, time).Draw();

    [Command]
    public void DrawAtKey(string key, CommandContext context) => context.Send<Mint>(key).Draw();

    [Query]
    public Drawn[] All() => [.. _drawn];
}

[StateMachine]
public sealed partial class Raffle
{
    [Workflow]
    private static async WorkflowTask<Drawn> Hold(WorkflowContext<Raffle> flow)
    {
        Guid first = flow.NewGuid();
        await flow.Delay(TimeSpan.FromSeconds(10));
        return new Drawn(first, flow.NewGuid(), flow.Random.NextInt64(long.MaxValue));
    }
}

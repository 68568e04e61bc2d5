namespace Dike.TestCluster.Tests.Web;

public sealed record Uttered(string Text);

/// <summary>A key that passes from one owner to the next.</summary>
[StateMachine(ExpireAfter = "10m", OnExpiry = nameof(Vacate)), Publishes<Uttered>]
public sealed partial class Room
{
    private string _last = "";

    [Command]
    public void Say(string text, CommandContext context)
    {
        _last = text;
        context.Publish(new Uttered(_last));
    }

    [Command]
    public void Leave(bool erases, CommandContext context)
    {
        Say("bye", context);
        if (erases)
        {
            context.Erase();
        }
        else
        {
            context.Forget();
        }
    }

    [Command(Internal = true)]
    internal void Vacate(CommandContext context) => Say("bye", context);
}

/// <summary>Fails at anything but a published event.</summary>
public sealed class Listener : IDikeConsumer
{
    public Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken)
    {
        Assert.All(events, one => Assert.IsType<Uttered>(one.Data));
        return Task.CompletedTask;
    }
}

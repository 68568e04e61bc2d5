using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.

/// <summary>Its timers throw until it is fixed. It would expire meanwhile, if its dead letters did not keep it.</summary>
[StateMachine(ExpireAfter = "400ms", OnExpiry = nameof(Expire))]
internal sealed partial class Gong
{
    /// <summary>More equal timers than a schedule may leave dead letters.</summary>
    public const int Strokes = FailedTimerRules.MaxOfOneCall + 1;

    private bool _isFixed;
    private int _set;
    private int _struck;

    [Command]
    public void Wind(CommandContext context)
    {
        for (int stroke = 0; stroke < Strokes; stroke++)
        {
            context.After(this, TimeSpan.Zero).Strike();
        }

        _set += Strokes;
    }

    [Command]
    public void Fix() => _isFixed = true;

    /// <summary>Lends its ticket to another key, which tries to answer it and then returns it.</summary>
    /// <returns>The key that has answered.</returns>
    [Command]
    public Reply<string> Lend(string other, CommandContext context)
    {
        Reply<string> reply = Reply.Defer(out Deferred<string> ticket);
        context.Send<Gong>(other).Borrow(ticket);
        return reply;
    }

    [Command(Internal = true)]
    public void Borrow(Deferred<string> ticket, CommandContext context)
    {
        context.Complete(ticket, context.Key);
        context.Send<Gong>(context.Sender!.Key).Answer(ticket);
    }

    [Command(Internal = true)]
    public void Answer(Deferred<string> ticket, CommandContext context) => context.Complete(ticket, context.Key);

    [Command(Internal = true)]
    public void Strike()
    {
        if (!_isFixed)
        {
            throw new InvalidOperationException("The gong is broken.");
        }

        _struck++;
    }

    [Command(Internal = true)]
    public Reply Expire() => _isFixed ? Reply.Reject("fixed") : Reply.Done;

    [Query]
    public (int Set, int Struck) Read() => (_set, _struck);
}

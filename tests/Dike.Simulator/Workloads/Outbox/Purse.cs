using System.Globalization;

namespace Dike.Testing.Workloads;

internal enum PostingKind
{
    Called,
    Sent,
    Received,
    Started,
    Ended,
    Reminded,
    Cancelled,
    Subscribed,
    Renewed,
    Asked,

    /// <summary>Its entry is the value of the reply, or the negated outcome.</summary>
    Answered,

    /// <summary>A command has stopped an effect. Its entry is 0.</summary>
    Stopped,

    /// <summary>The result of a stopped effect says that no attempt began. Its entry is 0.</summary>
    Untried,
}

/// <param name="Kind">What happened.</param>
/// <param name="Entry">Unique for a call or a message. Its magnitude is the amount.</param>
/// <param name="Other">The other key, the id of an effect or request, or the log time.</param>
internal sealed record Posting(PostingKind Kind, int Entry, string Other);

/// <summary>An account that pays by messages and buys by effects. Its postings show all that was lost, doubled or reordered.</summary>
internal abstract class PurseBase
{
    /// <summary>A subscription cancels its schedule after so many runs.</summary>
    public const int Renewals = 3;

    /// <summary>Added to an entry for the message that a receiver sends back.</summary>
    protected const int Change = 1_000_000;

    private readonly List<Posting> _postings = [];
    private readonly List<string> _draws = [];

    protected bool IsOpen { get; private set; }

    /// <summary>From now on no message bounces.</summary>
    [Command]
    public void Open() => IsOpen = true;

    /// <summary>Odd entries run by a cron expression.</summary>
    public static TimeSpan PeriodOf(int entry) => TimeSpan.FromMilliseconds(entry % 2 == 0 ? 200 : 1000);

    /// <summary>About a round trip, so that timeouts race with replies.</summary>
    public static TimeSpan? TimeoutOf(int entry) => entry % 3 == 0 ? TimeSpan.FromMilliseconds(1 + (entry % 100)) : null;

    public static AskOutcome OutcomeOf(int entry) =>
        (entry % 5) switch { 0 => AskOutcome.Rejected, 1 => AskOutcome.Failed, _ => AskOutcome.Succeeded };

    [Command]
    public Reply CancelBills(int entry, CommandContext context)
    {
        context.CancelAllEffects();
        Post(PostingKind.Cancelled, entry, "");
        return End(entry);
    }

    [Command(Internal = true)]
    public void Remind(int entry) => Post(PostingKind.Reminded, entry, "");

    [Query]
    public Posting[] Postings() => [.. _postings];

    /// <summary>The GUIDs and random numbers of its commands, transactions, messages and timers.</summary>
    [Query]
    public string[] Draws() => [.. _draws];

    /// <summary>Some purchases lead by a timer and a message to a mail, which a restore must repeat under its first id.</summary>
    protected static bool IsThanked(int entry, CommandContext context) => context.Secret is not null && entry % 2 == 0;

    protected void Draw(CommandContext context)
    {
        _draws.Add($"{context.NewGuid()}");
        _draws.Add($"{context.NewGuid()}");
        _draws.Add(context.Random.NextInt64(long.MaxValue).ToString(CultureInfo.InvariantCulture));
    }

    protected void Post(PostingKind kind, int entry, string other) => _postings.Add(new Posting(kind, entry, other));

    protected void PostTime(PostingKind kind, int entry, CommandContext context) =>
        Post(kind, entry, context.Time.UtcTicks.ToString(CultureInfo.InvariantCulture));

    /// <summary>Some purchases stop their own bill, and some the one before, which may be in any phase.</summary>
    protected void PostBill(int entry, Guid id, CommandContext context)
    {
        Posting? previous = _postings.FindLast(one => one.Kind == PostingKind.Started);
        Post(PostingKind.Started, entry, $"{id}");
        if (context.Secret is not null && entry % 3 == 0)
        {
            Guid stopped = entry % 4 == 0 || previous is null ? id : Guid.Parse(previous.Other);
            context.StopEffect(stopped, interrupts: entry % 2 == 0);
            Post(PostingKind.Stopped, 0, $"{stopped:N}");
        }
    }

    protected void PostFailure(Guid id, string? error, bool mayHaveHappened)
    {
        if (error == EffectErrors.Stopped && !mayHaveHappened)
        {
            Post(PostingKind.Untried, 0, $"{id:N}");
        }
    }

    /// <summary>Some runs throw, which must not end the schedule.</summary>
    /// <returns>Whether this run is the last.</returns>
    protected bool PostRenewal(int entry, CommandContext context)
    {
        PostTime(PostingKind.Renewed, entry, context);
        Draw(context);
        return context.Random.Next(5) == 0
            ? throw new InvalidOperationException("unlucky")
            : _postings.Count(one => one.Kind == PostingKind.Renewed && one.Entry == entry) >= Renewals;
    }

    protected Reply PostOffer(int entry, string to, Guid id)
    {
        Post(PostingKind.Asked, entry, $"{id}");
        if (OutcomeOf(entry) == AskOutcome.Succeeded)
        {
            Post(PostingKind.Sent, entry, to);
        }

        Post(PostingKind.Sent, -entry, to);
        return End(entry);
    }

    protected bool PostAcceptance(int entry, CommandContext context)
    {
        Post(PostingKind.Received, entry, context.Sender!.Key);
        return OutcomeOf(entry) == AskOutcome.Failed ? throw new InvalidOperationException("unlucky") : OutcomeOf(entry) == AskOutcome.Succeeded;
    }

    /// <summary>Some calls reject after they have sent, which must leave nothing.</summary>
    protected Reply End(int entry)
    {
        Post(PostingKind.Called, entry, "");
        return entry % 7 == 0 ? Reply.Reject("unlucky") : Reply.Done;
    }
}

/// <summary>The first build.</summary>
[StateMachine]
internal sealed partial class Purse : PurseBase
{
    [Effect(Result = nameof(Billed), Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms", GiveUpAfter = "3s", MaxConcurrency = 2)]
    public static async Task<int> Bill(int entry, EffectContext effect) => await Biller.BillAsync(entry, effect).ConfigureAwait(false);

    [Command]
    public Reply Pay(int entry, string to, bool mayBounce, CommandContext context)
    {
        context.Send<Purse>(to).Credit(entry, mayBounce);
        context.Send<Purse>(to).Credit(-entry, mayBounce: false);
        Post(PostingKind.Sent, entry, to);
        Post(PostingKind.Sent, -entry, to);
        Draw(context);
        return End(entry);
    }

    [Command]
    public Reply Buy(int entry, CommandContext context)
    {
        PostBill(entry, context.Start(this).Bill(entry), context);
        context.After(this, TimeSpan.FromMilliseconds(300)).Remind(entry);
        if (IsThanked(entry, context))
        {
            context.After(this, TimeSpan.FromMilliseconds(700)).Thank(entry);
        }

        Draw(context);
        return End(entry);
    }

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.
    [Command(Internal = true)]
    public void Thank(int entry, CommandContext context) => context.Send<Purse>("a").Write(entry);
#pragma warning restore CA1822

    [Command(Internal = true)]
    public void Write(int entry, CommandContext context) => context.Start(this).Mail(entry);

    [Effect]
    public static Task Mail(int entry, EffectContext effect) => Biller.MailAsync(entry, effect);

    [Command]
    public Reply Subscribe(int entry, CommandContext context)
    {
        context.Every(this, TimeSpan.FromMilliseconds(50), perArguments: true).Renew(entry);
        (entry % 2 == 0 ? context.Every(this, PeriodOf(entry), perArguments: true) : context.Every(this, "@every_second", "UTC", perArguments: true))
            .Renew(entry);
        PostTime(PostingKind.Subscribed, entry, context);
        return End(entry);
    }

    [Command(Internal = true)]
    public void Renew(int entry, CommandContext context)
    {
        if (PostRenewal(entry, context))
        {
            context.Cancel(this).Renew(entry);
        }
    }

    [Command(Internal = true)]
    public Reply Credit(int entry, bool mayBounce, CommandContext context)
    {
        string sender = context.Sender!.Key;
        Draw(context);
        Post(PostingKind.Received, entry, sender);
        if (entry is > 0 and < Change && entry % 3 == 0)
        {
            context.Send<Purse>(sender).Credit(Change + entry, mayBounce: false);
            Post(PostingKind.Sent, Change + entry, sender);
        }

        return mayBounce && !IsOpen ? Reply.Reject("shut") : Reply.Done;
    }

    [Command(Internal = true)]
    public void Billed(EffectResult<int> result, CommandContext context)
    {
        context.Cancel(this).Remind(result.Value);
        Post(PostingKind.Ended, result.Value, $"{result.Id}");
        PostFailure(result.Id, result.Error, result.MayHaveHappened);
    }

    [Command]
    public Reply Offer(int entry, string to, CommandContext context)
    {
        Guid id = context.Ask<Purse>(to, nameof(Offered), TimeoutOf(entry)).Accept(entry);
        context.Send<Purse>(to).Credit(-entry, mayBounce: false);
        return PostOffer(entry, to, id);
    }

    [Command(Internal = true)]
    public Reply<int> Accept(int entry, CommandContext context) => PostAcceptance(entry, context) ? entry : Reply.Reject<int>("unlucky");

    [Command(Internal = true)]
    public void Offered(AskResult<int> result) => Post(PostingKind.Answered, result.Value - (int)result.Outcome, $"{result.Id}");
}

/// <summary>Its messages, effects and results have another layout.</summary>
[StateMachine(nameof(Purse), ClientName = nameof(WidePurse))]
internal sealed partial class WidePurse : PurseBase
{
    [Effect(Result = nameof(Billed), Timeout = "400ms", RetryDelay = "50ms", MaxRetryDelay = "400ms", GiveUpAfter = "3s", MaxConcurrency = 2)]
    public static async Task<long> Bill(long entry, EffectContext effect) => await Biller.BillAsync((int)entry, effect).ConfigureAwait(false);

    [Command]
    public Reply Pay(int entry, string to, bool mayBounce, CommandContext context)
    {
        context.Send<WidePurse>(to).Credit(entry, mayBounce);
        context.Send<WidePurse>(to).Credit(-entry, mayBounce: false);
        Post(PostingKind.Sent, entry, to);
        Post(PostingKind.Sent, -entry, to);
        Draw(context);
        return End(entry);
    }

    [Command]
    public Reply Buy(int entry, CommandContext context)
    {
        PostBill(entry, context.Start(this).Bill(entry), context);
        context.After(this, TimeSpan.FromMilliseconds(300)).Remind(entry);
        if (IsThanked(entry, context))
        {
            context.After(this, TimeSpan.FromMilliseconds(700)).Thank(entry);
        }

        Draw(context);
        return End(entry);
    }

#pragma warning disable CA1822 // A command is an instance method, even if it only sends.
    [Command(Internal = true)]
    public void Thank(int entry, CommandContext context) => context.Send<WidePurse>("a").Write(entry);
#pragma warning restore CA1822

    [Command(Internal = true)]
    public void Write(int entry, CommandContext context) => context.Start(this).Mail(entry);

    [Effect]
    public static Task Mail(int entry, EffectContext effect) => Biller.MailAsync(entry, effect);

    [Command]
    public Reply Subscribe(int entry, CommandContext context)
    {
        context.Every(this, TimeSpan.FromMilliseconds(50), perArguments: true).Renew(entry);
        (entry % 2 == 0 ? context.Every(this, PeriodOf(entry), perArguments: true) : context.Every(this, "@every_second", "UTC", perArguments: true))
            .Renew(entry);
        PostTime(PostingKind.Subscribed, entry, context);
        return End(entry);
    }

    [Command(Internal = true)]
    public void Renew(long entry, CommandContext context)
    {
        if (PostRenewal((int)entry, context))
        {
            context.Cancel(this).Renew(entry);
        }
    }

    [Command(Internal = true)]
    public Reply Credit(long entry, bool mayBounce, CommandContext context)
    {
        string sender = context.Sender!.Key;
        Draw(context);
        Post(PostingKind.Received, (int)entry, sender);
        if (entry is > 0 and < Change && entry % 3 == 0)
        {
            context.Send<WidePurse>(sender).Credit(Change + entry, mayBounce: false);
            Post(PostingKind.Sent, Change + (int)entry, sender);
        }

        return mayBounce && !IsOpen ? Reply.Reject("shut") : Reply.Done;
    }

    [Command(Internal = true)]
    public void Billed(EffectResult<long> result, CommandContext context)
    {
        context.Cancel(this).Remind((int)result.Value);
        Post(PostingKind.Ended, (int)result.Value, $"{result.Id}");
        PostFailure(result.Id, result.Error, result.MayHaveHappened);
    }

    [Command]
    public Reply Offer(int entry, string to, CommandContext context)
    {
        Guid id = context.Ask<WidePurse>(to, nameof(Offered), TimeoutOf(entry)).Accept(entry);
        context.Send<WidePurse>(to).Credit(-entry, mayBounce: false);
        return PostOffer(entry, to, id);
    }

    [Command(Internal = true)]
    public Reply<long> Accept(long entry, CommandContext context) => PostAcceptance((int)entry, context) ? entry : Reply.Reject<long>("unlucky");

    [Command(Internal = true)]
    public void Offered(AskResult<long> result) => Post(PostingKind.Answered, (int)result.Value - (int)result.Outcome, $"{result.Id}");
}

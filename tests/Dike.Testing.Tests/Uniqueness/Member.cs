using Dike.Workflows;
using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Uniqueness;

public enum Realm
{
    North,
    South,
}

public sealed record Card(Realm Realm, int? Number);

/// <summary>Its fields hold nothing mutable, so its commands are undone by copying them.</summary>
[StateMachine]
[DikeUnique("Email", nameof(_email), IgnoreCase = true)]
[DikeUnique("card", "_card.Realm", "_card.Number")]
[DikeUnique("Token", nameof(_token))]
public sealed partial class Member
{
    private string? _email;
    private Card? _card;
    private Guid _token;
    private int _changes;
    private Deferred<int>? _waiting;

    [Command]
    public int SetEmail(string? email, CommandContext context)
    {
        context.Logger.LogInformation("Sets {Email}", email);
        _email = email;
        return ++_changes;
    }

    [Command]
    public void SetBoth(string email, Card? card)
    {
        _email = email;
        _card = card;
    }

    [Command]
    public Guid DrawToken(CommandContext context) => _token = context.NewGuid();

    [Command]
    public Reply SetAndRefuse(string email, bool throws)
    {
        _email = email;
        return throws ? throw new InvalidOperationException("no") : Reply.Reject("no");
    }

    [Command]
    public Reply<string> SetAndCompute(string email)
    {
        _email = email;
        return Reply.From(_ => new ValueTask<string>($"welcome {email}"));
    }

    [Command]
    public Reply<int> SetAndWait(string email)
    {
        _email = email;
        Reply<int> later = Reply.Defer(out Deferred<int> ticket);
        _waiting = ticket;
        return later;
    }

    [Command]
    public void Answer(int value, CommandContext context) => context.Complete(_waiting!.Value, value);

    [Command]
    public void SetLater(string email, CommandContext context) => context.After(this, TimeSpan.FromMinutes(1)).SetEmail(email);

    [Command]
    public void Tell(string key, string[] emails, CommandContext context)
    {
        _changes++;
        foreach (string email in emails)
        {
            context.Send<Member>(key).SetEmail(email);
        }
    }

    [Command]
    public void Leave(bool erases, CommandContext context)
    {
        _changes++;
        if (erases)
        {
            context.Erase();
        }
        else
        {
            context.Forget();
        }
    }

    [Query]
    public (string? Email, int Changes) Read() => (_email, _changes);
}

/// <summary>Its commands are undone by a replay.</summary>
[StateMachine(ExpireAfter = "1h"), DikeUnique("Code", nameof(_code))]
public sealed partial class Voucher
{
    private readonly List<string> _history = [];
    private string _code = "";

    [Command]
    public int SetCode(string code)
    {
        _history.Add(code);
        _code = code;
        return _history.Count;
    }
}

/// <summary>Its commands are undone by the log of its collection.</summary>
[StateMachine, DikeUnique("Code", nameof(_code))]
public sealed partial class Catalogue
{
    private readonly StateList<string> _history = new();
    private string _code = "";

    [Command]
    public int SetCode(string code)
    {
        _history.Add(code);
        _code = code;
        return _history.Count;
    }
}

[StateMachine]
public sealed partial class Enrolment
{
    [Workflow]
    private static async WorkflowTask<string> Enrol(string member, string email, WorkflowContext<Enrolment> flow)
    {
        try
        {
            return $"changes {await flow.Ask<Member>(member).SetEmail(email)}";
        }
        catch (WorkflowStepException refusal)
        {
            return refusal.Code ?? "";
        }
    }
}

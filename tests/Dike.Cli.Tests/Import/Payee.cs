namespace Dike.Cli.Tests.Import;

/// <summary>Keeps what it was sent as a string, so that a test can compare any reading.</summary>
[StateMachine]
public sealed partial class Payee
{
    private string _seen = "";
    private bool _isBlocked;

    [Command]
    public void Pay(long amount) => _seen += FormattableString.Invariant($"{amount}");

    [Command]
    public void Tip(decimal? money) => _seen += FormattableString.Invariant($"{money}");

    [Command]
    public void Book(DateOnly day) => _seen += FormattableString.Invariant($"{day:O}");

    [Command]
    public void Meet(DateTimeOffset time) => _seen += FormattableString.Invariant($"{time:yyyy-MM-dd HH:mm zzz}");

    [Command]
    public void Note(string text) => _seen += text;

    [Command]
    public void Flag(bool flag) => _seen += flag ? "yes" : "no";

    [Command]
    public Reply Bill(DateOnly day, decimal money)
    {
        if (_isBlocked)
        {
            return Reply.Reject("blocked", "Later");
        }

        _seen += FormattableString.Invariant($"{day:O} {money}");
        return Reply.Done;
    }

    [Command]
    public void Block(bool isBlocked) => _isBlocked = isBlocked;

    [Query]
    public string Seen() => _seen;
}

namespace Dike.Testing.Tests.Import;

public sealed record PatronCard(
    string Name, string? Note = null, long Number = 0, decimal Credit = 0, DateOnly? Born = null, DateTimeOffset? Seen = null, bool IsActive = false,
    double Score = 0, DayOfWeek Day = default, string[]? Tags = null);

[StateMachine]
public sealed partial class Patron
{
    private PatronCard? _card;
    private string _trail = "";
    private bool _isBlocked;

    [Command]
    public void Register(PatronCard card) => _card = card;

    [Command]
    public Reply<bool> Renew(PatronCard card)
    {
        if (_isBlocked)
        {
            return Reply.Reject("blocked", "=1+1");
        }

        _card = card;
        return true;
    }

    [Command]
    public void Load(PatronCard? card, string trail, bool isBlocked) => (_card, _trail, _isBlocked) = (card, trail, isBlocked);

    /// <summary>The trail shows a step that was repeated, lost or overtaken.</summary>
    [Command]
    public Reply<int> Visit(int step)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(step);
        if (_isBlocked)
        {
            return Reply.Reject("blocked", "Ask at the \"desk\",\nplease");
        }

        _trail += $"{step} ";
        return step;
    }

    [Command(Internal = true)]
    internal void Unblock() => _isBlocked = false;

    [Query]
    public PatronCard? Card() => _card;

    [Query]
    public string Trail() => _trail;

    [Query]
    public Reply<string> Proof() => _trail.Length > 1_000 ? _trail : Reply.Reject<string>("no-proof");
}

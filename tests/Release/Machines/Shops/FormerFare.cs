namespace Dike.Release;

/// <summary>Version 1 of <see cref="Fare"/>.</summary>
[StateMachine(nameof(Fare), ClientName = nameof(FormerFare))]
public sealed partial class FormerFare
{
    private long _paid;

    [Command]
    public long Pay(long amount) => _paid += amount + 1;

    [Query]
    public long Paid() => _paid;
}

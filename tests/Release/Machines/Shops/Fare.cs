namespace Dike.Release;

/// <summary>Raises the version of <see cref="FormerFare"/>. The stored data holds its code hashes, so its command must not be edited.</summary>
[StateMachine(Version = 2, MinVersion = 1)]
public sealed partial class Fare
{
    private long _paid;

    [Command]
    public long Pay(long amount, CommandContext context)
    {
        long fee = context.Version >= 2 ? 2 : 1;
        return _paid += amount + fee;
    }

    [Query]
    public long Paid() => _paid;
}

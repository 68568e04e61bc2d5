namespace Dike.Release;

public sealed record MemberChanged(string Change);

/// <summary>Is indexed and can be erased. The stored data holds its code hashes, so its commands must not be edited.</summary>
[StateMachine, Publishes<MemberChanged>]
[StateIndex("ByCity", nameof(_city), nameof(_number))]
public sealed partial class Member
{
    private string _city = "";
    private int _number;

    [Command(Creates = true)]
    public void Join(string city, int number, CommandContext context)
    {
        _city = city;
        _number = number;
        context.Publish(new MemberChanged($"lives in {city}"));
    }

    [Command]
    public void Invite(string raffle, string? ring, CommandContext context) =>
        context.Send<Raffle>(raffle, ring: ring).Draw($"invitation of {context.Key}");

    [Command]
    public void InviteLater(string raffle, CommandContext context) => context.After(this, TimeSpan.FromDays(1)).Invite(raffle, null);

    [Command]
    public void Erase(CommandContext context)
    {
        context.Publish(new MemberChanged("is erased"));
        context.Erase();
    }

    [Query]
    public string City() => _city;
}

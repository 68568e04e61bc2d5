namespace Dike.Release;

/// <summary>Expires, and tells the raffle of its key. The stored data holds its code hashes, so its commands must not be edited.</summary>
[StateMachine(ExpireAfter = "1d", OnExpiry = nameof(Lapse))]
public sealed partial class Pass
{
    private string _stamps = "";

    [Command(Creates = true)]
    public void Stamp(string stamp) => _stamps += stamp;

    [Query]
    public string Stamps() => _stamps;

    [Command(Internal = true)]
    internal void Lapse(CommandContext context) => context.Send<Raffle>(context.Key).Draw($"expiry of a pass with {_stamps}");
}

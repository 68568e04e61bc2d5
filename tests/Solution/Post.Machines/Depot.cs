using Dike;
using Microsoft.Extensions.Logging;

namespace Post;

/// <summary>State collections, deferred replies, timers, schedules, settings and logging.</summary>
[StateMachine]
public sealed partial class Depot : Party
{
    private readonly StateDictionary<Address, Stamped<Parcel>> _shelf = [];
    private readonly Queue<Deferred<Parcel>> _vans = [];

    [Command]
    public void Store(Parcel parcel, CommandContext context)
    {
        while (_vans.TryDequeue(out Deferred<Parcel> van))
        {
            if (context.Complete(van, parcel))
            {
                return;
            }
        }

        _shelf[parcel.To] = new(parcel, context.Time);
        context.Logger.LogInformation("Shelved a parcel for {Town} as {Speed}", parcel.To.Town, parcel.Speed);
        if (parcel.Speed == context.GetSetting("Urgent", Speed.Standard))
        {
            context.After(this, TimeSpan.FromHours(1)).Dispatch(parcel.To);
        }
    }

    [Command]
    public Reply<Parcel> AwaitNext()
    {
        Reply<Parcel> later = Reply.Defer<Parcel>(out Deferred<Parcel> van);
        _vans.Enqueue(van);
        return later;
    }

    [Command(Internal = true)]
    internal void Dispatch(Address to) => _shelf.Remove(to);

    [Command]
    public void Open(Money rent, CommandContext context) => context.Every(this, "0 6 * * *", "UTC", perArguments: false).Collect(rent);

    [Command(Internal = true)]
    internal void Collect(Money rent, CommandContext context) => Credit(rent, context);

    [Query]
    public Stamped<Parcel>? Find(Address to) => _shelf.TryGetValue(to, out Stamped<Parcel>? parcel) ? parcel : null;
}

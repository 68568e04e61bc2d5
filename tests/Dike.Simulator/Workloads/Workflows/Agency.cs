namespace Dike.Testing.Workloads;

internal enum Errand
{
    Quote,
    Insure,
    Charge,
    Apologize,

    /// <summary>Voids a charge that a cancel has stopped without an answer, also one that arrives later.</summary>
    TakeBack,
}

/// <summary>The outside services of a trip. They are slow, hang, lose answers and decline, and serve each id once.</summary>
internal sealed class Agency(SimulationContext run) : IServiceProvider
{
    public const string Declined = "declined";

    public Dictionary<Guid, (Errand Errand, Seat Seat)> Served { get; } = [];

    public Porter Porter { get; } = new(run);

    public static Task<Guid> CallAsync(Errand errand, Seat seat, EffectContext effect) =>
        ((Agency)effect.Services.GetService(typeof(Agency))!).AnswerAsync(errand, seat, effect.Id);

    public object? GetService(Type serviceType) => serviceType == typeof(Agency) ? this : serviceType == typeof(Porter) ? Porter : null;

    private async Task<Guid> AnswerAsync(Errand errand, Seat seat, Guid id)
    {
        // All attempts of a charge must agree, because a deposed leader may still make one.
        bool declines = errand == Errand.Charge ? seat.Ticket.ToByteArray()[0] % 4 == 0
            : errand != Errand.TakeBack && run.Random.Next(10) == 0;
        if (!declines)
        {
            Served.TryAdd(id, (errand, seat));
        }

        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(run.Random.Next(8) == 0 ? 600 : run.Random.Next(150))).ConfigureAwait(false);
        if (declines)
        {
            throw new PermanentEffectException(Declined);
        }

        return run.Random.Next(5) == 0 ? throw new IOException("the answer was lost") : id;
    }
}

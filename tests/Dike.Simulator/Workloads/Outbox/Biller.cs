namespace Dike.Testing.Workloads;

/// <summary>A payment service that is slow, fails, hangs and loses its answers. It notes every request.</summary>
internal sealed class Biller(SimulationContext run, List<(int Entry, Guid Id)> requests, List<(int Entry, Guid Id)> mails) : IServiceProvider
{
    public static Task<int> BillAsync(int entry, EffectContext effect) =>
        ((Biller)effect.Services.GetService(typeof(Biller))!).AnswerAsync(entry, effect.Id);

    public static Task MailAsync(int entry, EffectContext effect)
    {
        ((Biller)effect.Services.GetService(typeof(Biller))!).NoteMail(entry, effect.Id);
        return Task.CompletedTask;
    }

    public object? GetService(Type serviceType) => serviceType == typeof(Biller) ? this : null;

    private void NoteMail(int entry, Guid id) => mails.Add((entry, id));

    private async Task<int> AnswerAsync(int entry, Guid id)
    {
        requests.Add((entry, id));
        await run.Cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(run.Random.Next(8) == 0 ? 600 : run.Random.Next(150))).ConfigureAwait(false);
        return entry % 13 == 0 ? throw new PermanentEffectException("declined")
            : run.Random.Next(4) == 0 ? throw new IOException("the answer was lost")
            : entry;
    }
}

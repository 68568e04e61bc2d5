namespace Dike.Benchmarks.Deploys;

#pragma warning disable DIKE0025 // It is one more build of the wallet, and a process hosts only one.

/// <summary>A wallet that pays by an effect, over HTTP.</summary>
[StateMachine("Wallet")]
internal sealed partial class CardWallet
{
    private readonly List<string> _receipts = [];

    [Command]
    public Guid Order(string server, CommandContext context) => context.Start(this).Charge(server);

    [Query]
    public string[] Receipts() => [.. _receipts];

    [Effect(Result = nameof(Charged), Timeout = "1s", RetryDelay = "20ms", MaxRetryDelay = "100ms")]
    internal static async Task<string> Charge(string server, EffectContext effect)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage response = await http.PostAsync($"{server}/{effect.Key}/{effect.Id}", null, effect.CancellationToken);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(effect.CancellationToken);
    }

    [Command(Internal = true)]
    internal void Charged(EffectResult<string> result) => _receipts.Add(result.Succeeded ? result.Value : result.Error);
}

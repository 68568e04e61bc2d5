namespace Dike.Testing.Tests.Outbox;

/// <summary>Keeps the results of its effects in its state, in each of their three layouts.</summary>
[StateMachine]
internal sealed partial class Courier
{
    private readonly List<EffectResult> _results = [];
    private EffectResult<int> _weight;
    private EffectResult<string> _label;

    [Effect(Result = nameof(Carried), Timeout = "10s", RetryDelay = "1m", GiveUpAfter = "1h", MaxConcurrency = 1)]
    public static Task Carry(EffectContext effect) => PostOffice.CallAsync(effect);

    [Effect(Result = nameof(Weighed), GiveUpAfter = "1s")]
    public static async Task<int> Weigh(EffectContext effect)
    {
        await PostOffice.CallAsync(effect);
        return 1;
    }

    [Effect(Result = nameof(Labelled), GiveUpAfter = "1s")]
    public static async Task<string> Label(EffectContext effect)
    {
        await PostOffice.CallAsync(effect);
        return "label";
    }

    [Command]
    public Guid Send(CommandContext context) => context.Start(this).Carry();

    [Command]
    public void Halt(Guid id, bool interrupts, CommandContext context) => context.StopEffect(id, interrupts);

    [Command]
    public void SendAndHalt(CommandContext context) => context.StopEffect(context.Start(this).Carry(), interrupts: false);

    [Command]
    public void Prepare(CommandContext context)
    {
        context.Start(this).Weigh();
        context.Start(this).Label();
    }

    [Command(Internal = true)]
    public void Carried(EffectResult result) => _results.Add(result);

    [Command(Internal = true)]
    public void Weighed(EffectResult<int> result) => _weight = result;

    [Command(Internal = true)]
    public void Labelled(EffectResult<string> result) => _label = result;

    [Query]
    public EffectResult[] Results() => [.. _results];

    [Query]
    public (EffectResult<int> Weight, EffectResult<string> Label) Papers() => (_weight, _label);
}

using Microsoft.Extensions.Logging;

namespace Dike.Testing.Tests.Handlers;

/// <summary>Its list makes a rollback run the earlier commands again.</summary>
[StateMachine]
internal sealed partial class Stall
{
    private readonly List<decimal> _sales = [];
    private int _formatted;

    [Command]
    public Reply<decimal> Sell(string item, CommandContext context)
    {
        _sales.Add(context.GetSetting("Prices:Tea", 1m));
        Sold(context.Logger, item, _sales);
        _sales.Add(0);
        return item switch
        {
            "reject" => Reply.Reject("refused"),
            "throw" => throw new InvalidOperationException("Thrown."),
            _ => _sales[^2],
        };
    }

    [Command]
    public void Order(string other, CommandContext context)
    {
        context.After(this, TimeSpan.FromMinutes(1)).Sell("timer");
        context.Send<Stall>(other).Sell("message");
    }

    /// <summary>Does all that could make replicas differ.</summary>
    [Command]
    public int Abuse(CommandContext context)
    {
        _formatted += context.Logger.IsEnabled(LogLevel.Trace) ? 100 : 0;
        context.Logger.LogTrace("{Lazy}", Enumerable.Range(0, 3).Select(_ => ++_formatted));
        context.Logger.LogWarning("{Broken}", Enumerable.Range(0, 1).Select(zero => 1 / zero));
        return _formatted;
    }

    [Command]
    public Reply Chat(int lines, CommandContext context)
    {
        using (context.Logger.BeginScope("Chat of {Lines}", lines))
        {
            for (int line = 0; line < lines; line++)
            {
                context.Logger.LogInformation("Line {Line}", line);
            }
        }

        return Reply.Done.Then(_ => context.Logger.LogInformation("Replied"));
    }

    [Query]
    public decimal Total(QueryContext context)
    {
        context.Logger.LogInformation("Summed");
        return _sales.Sum();
    }

    [Query]
    public decimal Price(QueryContext context) => context.GetSetting<decimal>("prices:tea");

    [LoggerMessage(7, LogLevel.Information, "Sold {Item} after {Sales}")]
    private static partial void Sold(ILogger logger, string item, List<decimal> sales);
}

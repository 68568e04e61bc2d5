using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Effects;

public sealed class EffectUnitTests
{
    [Fact]
    public void Context_ShowsWhatWasSentAndCancelled()
    {
        var context = CommandContext.ForTest();

        new Purchase().Forward("bob", null, context);

        Assert.Equal([new SentCall("Purchase", "bob", "Pay", Way.Card)], context.Sent);
        Assert.Equal([new ScheduledCall("Pay", Way.Card, TimeSpan.Zero)], context.Cancelled);
        Assert.Empty(context.Started);
    }

    [Fact]
    public void ContextOfAMessage_HasItsSender_AndShowsWhatWasStarted()
    {
        var context = CommandContext.ForTestMessage(new DikeSender("Purchase", "alice"));
        var purchase = new Purchase();

        (Guid mail, Guid card) = (purchase.Pay(Way.Mail, context), purchase.Pay(Way.Card, context));

        Assert.Equal([new StartedEffect(mail, "Mail", "alice"), new StartedEffect(card, "Card", null)], context.Started);
        Assert.NotEqual(mail, card);
    }

    [Fact]
    public async Task EffectAndResult_AreOrdinaryMethods()
    {
        await using var scope = Gateway.Services(effect => Task.FromResult($"{effect.Id} {effect.Key} {effect.Attempt}")).CreateAsyncScope();
        var purchase = new Purchase();
        Guid id = purchase.Pay(Way.Card, CommandContext.ForTest());

        string value = await Purchase.Card(EffectContext.ForTest(scope.ServiceProvider, id, "order", attempt: 2));
        purchase.Paid(new(id, value), CommandContext.ForTest());
        purchase.Paid(new(id, null, "declined"), CommandContext.ForTest());

        Assert.Equal($"{id} order 2|gave up: declined", purchase.Results());
    }
}

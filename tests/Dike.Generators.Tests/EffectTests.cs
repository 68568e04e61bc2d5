using System.ComponentModel.Design;
using System.Reflection;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>Effects and internal commands, from the command that starts one to the command that gets its result.</summary>
public sealed class EffectTests
{
    private const string Source = """
        [assembly: SurrogateConverter(typeof(CodeConverter))]
        internal sealed record Receipt(string Number, Receipt? Earlier = null);
        internal readonly record struct Lines(string Name, ImmutableArray<int> Items);
        internal readonly struct Code(string text) { public string Text { get; } = text; }

        internal sealed class CodeConverter : ISurrogateConverter<Code, string>
        {
            public static string ToSurrogate(Code value) => value.Text.Trim();
            public static Code FromSurrogate(string surrogate) => new(surrogate);
        }

        public abstract class Base
        {
            [Effect] protected static Task Inherited() => Task.CompletedTask;
        }

        [StateMachine]
        public sealed partial class Shop : Base
        {
            private string _seen = "";
            private EffectResult<Lines>? _kept;

            [Command] public Guid Charge(long cents, CommandContext context)
            {
                Guid id = context.Start(this).ChargeAsync(cents);
                context.Start(this).List("a", 1, 2);
                context.Start(this).Issue();
                context.Start(this).Count();
                context.Start(this).Mail(new Receipt("r"));
                context.Start(this).Drop();
                context.Start(this).Inherited();
                context.Send<Shop>("other").Note(new Receipt("r"));
                context.Cancel(this).Expire(1);
                return id;
            }

            [Effect("charge", Result = nameof(Charged), GiveUpAfter = "1h", MaxConcurrency = 2)]
            private static Task<Receipt> ChargeAsync(EffectContext effect, long cents, string unit = "ct", CancellationToken token = default) =>
                Task.FromResult(new Receipt($"{cents}{unit} {effect.Key} {token.IsCancellationRequested}"));

            [Effect(Result = nameof(Listed))] static ValueTask<Lines> List(string effect, params int[] all) => new(new Lines(effect, [.. all]));
            [Effect(Result = "issued")] static Task<Code> Issue() => Task.FromResult(new Code("c"));
            [Effect(Result = nameof(Counted))] public static Task<int?> Count() => Task.FromResult<int?>(3);
            [Effect(Result = nameof(Done))] internal static async ValueTask Mail(Receipt receipt) => await Task.Yield();
            [Effect(Result = nameof(Done))] static ValueTask<object> Drop() => new(new object());

            [Command(Internal = true)] void Charged(EffectResult<Receipt> r, CommandContext context) => _seen = r.Error + r.Value?.Number;
            [Command(Internal = true)] void Listed(EffectResult<Lines> r) => (_seen, _kept) = (r.Error ?? r.Value.Name + r.Value.Items.Sum(), r);
            [Command("issued", Internal = true)] void Issued(EffectResult<Code> r) => _seen = r.Error + r.Value.Text;
            [Command(Internal = true)] void Counted(EffectResult<int?> r) => _seen = r.Error + r.Value;
            [Command(Internal = true)] void Done(EffectResult r) => _seen = r.Error ?? "done";
            [Command(Internal = true)] internal Receipt Note(Receipt receipt) => receipt;
            [Command(Internal = true)] internal void Expire(int lease) { }

            public override string ToString() => _seen;
        }
        """;

    private static readonly Lazy<Assembly> Built = new(() => Consumer.Of(Source).Load());

    private static MachineProbe Shop => MachineProbe.Of(Built.Value, "Shop");

    [Theory]
    [InlineData("charge", "5ct key True")]
    [InlineData("List", "a3")]
    [InlineData("Issue", "c")]
    [InlineData("Count", "3")]
    [InlineData("Mail", "done")]
    [InlineData("Drop", "done")]
    public async Task Effect_GetsItsArguments_AndItsCommandGetsSuccessOrFailure(string name, string expected)
    {
        CommandRequest request = Charge().Requests.Single(one => one.Method.Name == name);
        EffectHandler handler = Shop.Effects.Single(one => one.Method == request.Method);
        object machine = Shop.Create();
        using var services = new ServiceContainer();

        Task attempt = handler.InvokeAsync(request.Arguments, EffectContext.ForTest(services, cancellationToken: new(canceled: true)));
        await attempt;

        Assert.Equal(expected, Deliver(handler.EncodeSuccess(request.Id, attempt)));
        Assert.Equal("gave up", Deliver(handler.EncodeFailure(request.Id, "gave up", mayHaveHappened: true)));

        string? Deliver(byte[] result)
        {
            Assert.Equal("Yes", Shop.Contract.Check(handler.Result!.Tag, result).ToString());
            Shop.Invoke(machine, handler.Result.Tag, result);
            return Shop.Import(Shop.Export(machine)).ToString();
        }
    }

    [SlowFact]
    public void Effect_IsInTheContractWithItsOptions_ButNotInTheDispatchTable()
    {
        EffectHandler charge = Shop.Effects.Single(one => one.Method.Name == "charge");

        Assert.Equal(new EffectAttribute("charge") { Result = "Charged", GiveUpAfter = "1h", MaxConcurrency = 2 }, charge.Options);
        Assert.Equal("(long, string) -> void", charge.Method.Signature);
        Assert.Equal(Shop.Effects.Select(one => one.Method), Shop.Contract.Methods.Where(method => method.IsEffect));
        Assert.True(Shop.Invoke(Shop.Create(), charge.Method.Tag, []).IsUnknown);
        Assert.Null(Shop.Effects.Single(one => one.Method.Name == "Inherited").Result);
    }

    [Fact]
    public void InternalCommand_CanBeSentAndCancelled_ButNoClientHasIt()
    {
        CommandContext context = Charge();

        Assert.Equal(("Note", "Expire"), (context.Sent.Single().Command, context.Cancelled.Single().Command));
        Assert.Equal("Charge", Shop.Contract.Methods.Single(method => !method.IsInternal).Name);
        Assert.Equal(["ChargeAsync"], PublicMethodsOf("IShop"));
        Assert.Equal(["Charge"], PublicMethodsOf("IShopOneWay"));
        Assert.Equal(["Charge"], PublicMethodsOf("ShopClientExtensions+DikeShopCommands"));
        Assert.Equal(["Charge", "Expire"], PublicMethodsOf("ShopScheduleExtensions"));
    }

    [Fact]
    public void Send_ToAnotherNamespace_NeedsAUsing()
    {
        const string Sender = "class Sender { void Pay(CommandContext c) => c.Send<Bank.Account>(\"k\").Deposit(); }";
        const string Target = "namespace Bank; [StateMachine] partial class Account { [Command] public void Deposit() { } }";

        var problem = Assert.Single(Consumer.Of(Target, "namespace A;" + Sender, "using Bank; namespace B;" + Sender).Problems);

        Assert.Equal(("CS1061", "File2.cs"), (problem.Id, problem.Location.SourceTree!.FilePath));
    }

    private static IEnumerable<string> PublicMethodsOf(string name) => Built.Value.ExportedTypes.Single(type => type.FullName == name)
        .GetMethods().Where(method => method.DeclaringType != typeof(object)).Select(method => method.Name);

    private static CommandContext Charge()
    {
        CommandContext context = CommandContext.ForTest();
        object? id = Built.Value.GetType("Shop")!.GetMethod("Charge")!.Invoke(Shop.Create(), [5L, context]);
        Assert.Equal(context.Started[0].Id, id);
        return context;
    }
}

using Dike.Generators.Tests.Codecs;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>The text of the output, to the letter: a change of it is a change of every user's code and is read as a diff.</summary>
public sealed class ExactOutputTests
{
    [Fact]
    public Task Generate_SmallMachine_ExactText() => Verify(Consumer.Of(Sources.Counter).Result).UseFileName("Counter");

    [Fact]
    public Task Generate_MachineThatExportsItself_ExactText() => Verify(Consumer.Of(Sources.Window).Result).UseFileName("Window");

    [Fact]
    public Task Generate_Arithmetic_ExactText() => Verify(Consumer.Of(Sources.Arithmetic).Result).UseFileName("Arithmetic");

    [Fact]
    public Task Generate_EveryShapeOfType_ExactText()
    {
        IEnumerable<string> fields = ShapeCases.All.Select(shape => shape.Type).Distinct().Select((type, index) => $"public {type} Value{index:d2} = default!;");
        return Verify(Consumer.Of(ShapeCases.Types, $"[StateMachine] public partial class All {{ {string.Join(' ', fields)} }}").Result)
            .UseFileName("Types");
    }

    [Fact]
    public Task Generate_EveryShapeOfClassAndHandler_ExactText()
    {
        var consumer = Consumer.Of(
            """
            namespace Shop.@event;

            internal abstract class Owned { private string? owner; [Command] public string? Own(string? name) => owner = name; }

            internal static partial class Outer
            {
                [StateMachine("till-1", Scope = StateScope.Partition, ClientName = "Register", Version = 3, MinVersion = 2)]
                internal sealed partial class Till : Owned
                {
                    private readonly List<Secret> secrets = [];
                    public int Limit { get; } = 5;
                    private sealed record Secret(Deferred<int> Ticket);

                    /// <summary>Pays <paramref name="int"/>.</summary>
                    [Command("pay"), Obsolete("Use a card.")] public Reply @checked(CommandContext context, int @int, string note = "none") => Reply.Done;
                }
            }
            """,
            "namespace Shop.@event; partial class Outer { partial class Till { [Query(Consistency = Consistency.Stale)] public (int Count, int Limit) Read() => (secrets.Count, Limit); } }");
        consumer.AssertClean();
        return Verify(consumer.Result).UseFileName("Classes");
    }
}

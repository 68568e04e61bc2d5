using Dike.Generators.Tests.Codecs;
using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>The text of the output, to the letter: a change of it is a change of every user's code and is read as a diff.</summary>
public sealed class ExactOutputTests
{
    [Fact]
    public void Generate_SmallMachine_ExactText() => Verified.Matches(Consumer.Of(Sources.Counter).SingleFile(), "Counter");

    [Fact]
    public void Generate_MachineThatExportsItself_ExactText() => Verified.Matches(Consumer.Of(Sources.Window).SingleFile(), "Window");

    [Fact]
    public void Generate_Arithmetic_ExactText() => Verified.Matches(Consumer.Of(Sources.Arithmetic).SingleFile(), "Arithmetic");

    [Fact]
    public void Generate_EveryShapeOfType_ExactText()
    {
        IEnumerable<string> fields = ShapeCases.All.Select(shape => shape.Type).Distinct().Select((type, index) => $"public {type} Value{index:d2} = default!;");
        Verified.Matches(Consumer.Of(ShapeCases.Types, $"[StateMachine] public partial class All {{ {string.Join(' ', fields)} }}").SingleFile(), "Types");
    }

    [Fact]
    public void Generate_EveryShapeOfClassAndHandler_ExactText()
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
        Verified.Matches(consumer.SingleFile(), "Classes");
    }
}

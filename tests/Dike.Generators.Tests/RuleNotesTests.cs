using System.Text.Json;
using Dike.Generators.Tests.Consumers;
using Dike.Json;
using Dike.Migration;

namespace Dike.Generators.Tests;

/// <summary>Validation attributes in unusual places.</summary>
public sealed class RuleNotesTests
{
    private const string Using = "using System.ComponentModel.DataAnnotations;\n";
    private const string Machine = "[StateMachine] public partial class M { [Command] public void Put(Item item) { } }";
    private const string Skip =
        " namespace Microsoft.Extensions.Validation { public sealed class SkipValidationAttribute : Attribute; } ";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("public record Base([Range(1, 2)] int N); public sealed record Item(int N) : Base(N);", "{'n':1}", "{'n':3}", "item.n")]
    [InlineData("public sealed class Item { private int _n; [Range(1, 2)] public int N { get => _n; set => _n = value; } }",
        "{'n':1}", "{'n':0}", "item.n")]
    [InlineData("public struct Item { [Range(double.Epsilon, double.MaxValue)] public decimal N; public int M; }", "{'n':0.1}", "{'n':0}", "item.n")]
    [InlineData("public sealed record Item([Range(1, 100)] decimal N, int M = 0);", "{'n':100}", "{'n':100.4}", "item.n")]
    [InlineData("public sealed record Item([Required] string? N = null, int M = 0);", "{'n':'x'}", "{}", "item.n")]
    [InlineData("public sealed record Box<T>([Required] T? V, int M = 0); public sealed record Item((int, Box<string>) P);",
        "{'p':[1,{'v':'x'}]}", "{'p':[1,{'v':null}]}", "item.p[1].v")]
    public void Rule_IsFoundAndApplied(string types, string good, string bad, string place)
    {
        MachineProbe build = Load(types);

        Assert.Empty(Check(build, good));
        Assert.Equal(place, Assert.Single(Check(build, bad)).Place);
    }

    [Theory]
    [InlineData("[Command] public virtual void Put(int item) { }", "public override void Put([Range(1, 2)] int item) { }")]
    [InlineData("[Command] public virtual void Put([Range(1, 2)] int item) { }", "[Command] public override void Put(int item) { }")]
    [InlineData("public abstract void Put([Range(1, 2)] int n);", "[Command] public override void Put(int item) { }")]
    [InlineData("[Command] public abstract void Put([Range(0, 1)] int item);", "public override void Put([Range(1, 2)] int item) { }")]
    public void RuleOnEitherSideOfAnOverride_IsApplied(string inBase, string inMachine)
    {
        string source = $"{Using} public abstract class B {{ {inBase} }} [StateMachine] public partial class M : B {{ {inMachine} }}";
        var build = MachineProbe.Of(Consumer.Of(source).Load(), "M");

        Assert.Empty(Check(build, "2"));
        Assert.Equal("The field item must be between 1 and 2.", Assert.Single(Check(build, "3")).Message);
    }

    [Fact]
    public void RuleOnAnInterface_IsApplied()
    {
        const string Role = "public interface IPut { void Put([Range(1, 2)] int item); }";
        const string Class = "[StateMachine] public partial class M : IPut { [Command] public void Put(int item) { } }";

        Assert.Equal("item", Assert.Single(Check(MachineProbe.Of(Consumer.Of(Using + Role + Class).Load(), "M"), "3")).Place);
    }

    [Fact]
    public void RulesThatNeedCode_AreListed_UnlessTheyAreSkipped()
    {
        MachineProbe build = Load("""
            public sealed class Odd : RangeAttribute { public Odd() : base(1, 2) { } }
            public sealed record Inner([Odd] int A, [Range(1, 2)] int B);
            public sealed record Item(
                [Odd] int A, [property: Compare("A")] int B, [EmailAddress] int C, [RegularExpression("(")] string D,
                [Microsoft.Extensions.Validation.SkipValidation] Inner E) : IValidatableObject
            {
                [Range(1, 2)] public int Sum => A + B;
                public IEnumerable<ValidationResult> Validate(ValidationContext context) => [];
            }
            """ + Skip);

        Assert.Equal(
            [("IValidatableObject", "Item"), ("Range", "Item"), ("Odd", "Item.A"), ("Compare", "Item.B"), ("EmailAddress", "Item.C"),
                ("RegularExpression", "Item.D")],
            RulesOf(build).Rules.Unsupported);
        Assert.Empty(Check(build, "{'a':0,'b':0,'c':0,'d':'','e':{'a':0,'b':0}}"));
    }

    [Fact]
    public void Rules_ChangeNeitherTheContractNorTheSchema()
    {
        MachineContract plain = Load("public sealed record Item(int N);").Contract;
        MachineContract ruled = Load("public sealed record Item([Range(1, 2)] int N);").Contract;

        Assert.Equal((plain.Hash, plain.Schema.Text), (ruled.Hash, ruled.Schema.Text));
        Assert.Contains("RangeAttribute =1 =2", ruled.Published, StringComparison.Ordinal);
    }

    private static MachineProbe Load(string types) => MachineProbe.Of(Consumer.Of(Using + Machine + types).Load(), "M");

    private static (ArgumentRules Rules, Layout Arguments) RulesOf(MachineProbe build)
    {
        MachineSchema schema = build.Contract.Schema;
        Layout arguments = new LayoutReader(schema, schema).Arguments(schema.Sheet.Methods.Single());
        return (new ArgumentRules(new WebJson(build.Contract), arguments), arguments);
    }

    private static IReadOnlyList<(string Place, string Message)> Check(MachineProbe build, string item)
    {
        (ArgumentRules rules, Layout arguments) = RulesOf(build);
        var writer = new WebArgumentWriter(build.Contract.Schema, new WebJson(build.Contract));
        return rules.Check(writer.Encode(arguments, [("item", JsonElement.Parse(item.Replace('\'', '"')))], ""));
    }
}

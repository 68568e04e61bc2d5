namespace Dike.Generators.Tests.Migration;

/// <summary>Follows the steps that the pages of DIKE0073 and DIKE0084 give for a deployed machine.</summary>
public sealed class RuleAdviceTests
{
    private const string Constant = "const int _fee = 1; long _total; void Fill() => _total = 7;";

    [SlowFact]
    public void ReadonlyField_ThatHasItsValueEverywhere_BecomesAConstantAndBack()
    {
        const string Stored = "readonly int _fee = 1; long _total; void Fill() => _total = 7;";

        Builds.AssertOutcome(MigrationCases.Converts, Builds.Build(Stored), Builds.Build(Constant));
        Builds.AssertOutcome(MigrationCases.Converts, Builds.Build(Constant), Builds.Build(Stored));
    }

    [Fact]
    public void ReadonlyField_ThatHasAnEarlierValue_NeedsRemoved()
    {
        var old = Builds.Build("int _fee = 1; long _total; void Fill() => (_fee, _total) = (5, 7);");

        Builds.AssertOutcome("Removed = [\"_fee\"]", old, Builds.Build(Constant));
        Builds.AssertOutcome(
            MigrationCases.Converts, old, Consumers.MachineProbe.Of(Consumers.Consumer.Of(Builds.Source(Constant, "\"_fee\"")).Load(), "M"));
    }

    [SlowFact]
    public void Collection_BecomesASet_WithoutItsDuplicates() => Builds.AssertOutcome(
        MigrationCases.Converts,
        Builds.Build("""
            public sealed class Post { public ICollection<string> Tags { get; set; } = []; } Post _post = new();
            void Fill() => _post.Tags = ["a", "a"];
            """),
        Builds.Build("""
            public sealed class Post { public HashSet<string> Tags { get; set; } = []; } Post _post = new();
            [Migrate(typeof(Post), nameof(Post.Tags))] static HashSet<string> ToSet(List<string> old) => [.. old];
            void Fill() => _post.Tags = ["a"];
            """));
}

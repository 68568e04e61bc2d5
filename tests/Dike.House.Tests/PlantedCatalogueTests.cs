using Dike.Planted;

namespace Dike.House.Tests;

/// <summary>The catalogue of planted bugs: what it refuses, what it chooses, and that it fits the source as it is.</summary>
public sealed class PlantedCatalogueTests
{
    private static readonly string Json = $$"""{"canary":"a-2","bugs":[{{string.Join(',', Enumerable.Range(0, 12).Select(BugJson))}}]}""";

    [Fact]
    public void Parse_TheCatalogueOfTheRepository_FitsItsSource()
    {
        var catalogue = Catalogue.Parse(Repository.Read(Catalogue.File));

        (string File, string Text)[] planted = [.. Planting.PlantAll(Repository.Root, catalogue.Bugs)];

        Assert.Equal(catalogue.Bugs.SelectMany(bug => bug.Places).Select(place => place.File).Distinct().Count(), planted.Length);
        Assert.All(catalogue.Bugs, bug => Assert.Contains(planted, file => file.Text.Contains($".Is(\"{bug.Id}\")", StringComparison.Ordinal)));
    }

    [Fact]
    public void Parse_TheCatalogueOfTheRepository_NamesTestsThatExist()
    {
        IEnumerable<Check> checks = Catalogue.Parse(Repository.Read(Catalogue.File)).Bugs.Select(bug => Check.Parse(bug.Check));

        Assert.Empty(checks.Where(check => !check.IsSimulated && !Exists(check)).Select(check => check.ToString()).ToArray());

        static bool Exists(Check check) => Repository.SourcesBelow($"tests/{check.Project}").Any(file => check.Selection.Split('.')
            .Select((name, index) => index == 0 ? $"class {name}" : $" {name}(")
            .All(declaration => file.Text.Contains(declaration, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("{", "JSON")]
    [InlineData("null", "empty")]
    public void Parse_NoCatalogue_IsRefused(string json, string reason) => Refused(json, reason);

    [Theory]
    [InlineData("\"canary\":\"a-2\"", "\"canary\":\"b\"", "the canary 'b' is none of the bugs")]
    [InlineData("\"id\":\"a-1\"", "\"id\":\"a-0\"", "2 bugs are called 'a-0'")]
    [InlineData("\"check\":\"c1\",", "", "'check'")]
    [InlineData("\"why\":\"y1\"", "\"why\":\"y1\",\"alos\":[]", "'alos'")]
    [InlineData("{bug} ? 1 :", "", "bug 'a-1' would always be active in f.cs")]
    [InlineData("\"y1\"", "\"y1\",\"also\":[{\"file\":\"g.cs\",\"find\":\"q\",\"replace\":\"r\"}]", "bug 'a-1' would always be active in g.cs")]
    public void Parse_CatalogueThatCannotBe_NamesTheFault(string find, string replace, string reason)
    {
        Assert.Contains(find, Json, StringComparison.Ordinal);

        Refused(Json.Replace(find, replace, StringComparison.Ordinal), reason);
    }

    [Fact]
    public void Choose_Prefixes_GivesTheCanaryAndThenEachMatchOnce() =>
        Assert.Equal(["a-2", "a-1", "a-3", "a-10", "a-11"], Catalogue.Parse(Json).Choose(["a-3", "a-1", "a-11"]).Select(bug => bug.Id));

    [Fact]
    public void Choose_NoPrefix_GivesAll() => Assert.Equal(12, Catalogue.Parse(Json).Choose([]).Count);

    [Fact]
    public void Choose_UnknownPrefix_IsRefused() =>
        Assert.StartsWith("No bug's id begins with 'q'.", Assert.Throws<CatalogueException>(() => Catalogue.Parse(Json).Choose(["q"])).Message);

    [Fact]
    public void Sample_ManyCommits_EachHasTheCanaryAndTogetherTheyHaveAll()
    {
        var catalogue = Catalogue.Parse(Json);

        IReadOnlyList<Bug>[] samples = [.. Enumerable.Range(0, 40).Select(commit => catalogue.Sample(4, $"c{commit}"))];

        Assert.All(samples, sample => Assert.Equal(("a-2", 4), (sample[0].Id, sample.Distinct().Count())));
        Assert.Equal(12, samples.SelectMany(sample => sample).Distinct().Count());
        Assert.Equal(samples[7], catalogue.Sample(4, "c7"));
    }

    private static string BugJson(int number) =>
        $$"""{"id":"a-{{number}}","check":"c{{number}}","why":"y{{number}}","file":"f.cs","find":"x","replace":"{bug} ? {{number}} : 0"}""";

    private static void Refused(string json, string reason)
    {
        CatalogueException error = Assert.Throws<CatalogueException>(() => Catalogue.Parse(json));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }
}

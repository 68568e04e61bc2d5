using Dike.Planted;

namespace Dike.House.Tests;

/// <summary>The catalogue of planted bugs: what it refuses, what it chooses, and that it fits the source as it is.</summary>
public sealed class PlantedCatalogueTests
{
    [Fact]
    public void Read_TheCatalogueOfTheRepository_FitsItsSource()
    {
        var catalogue = Catalogue.Read(Path.Combine(Repository.Root, "tests/Planted/bugs.json"));

        (string File, string Text)[] planted = [.. Planting.PlantAll(Repository.Root, catalogue.Bugs)];

        Assert.Equal(catalogue.Bugs.SelectMany(bug => bug.Places).Select(place => place.File).Distinct().Count(), planted.Length);
        Assert.All(catalogue.Bugs, bug => Assert.Contains(planted, file => file.Text.Contains($"PlantedBug.Is(\"{bug.Id}\")", StringComparison.Ordinal)));
    }

    [Fact]
    public void Read_SoundCatalogue_GivesAllOfIt()
    {
        Catalogue catalogue = Read(Json());

        Assert.Equal(["a-0", "a-1", "a-2", "a-3", "a-4"], catalogue.Bugs.Select(bug => bug.Id));
        Assert.Equal(("a-0", Breakage.Liveness, true), (catalogue.Canary, catalogue.Bugs[1].Breaks, catalogue.AreaOf(catalogue.Bugs[0]).Simulated));
    }

    [Theory]
    [InlineData("{", "JSON")]
    [InlineData("null", "empty")]
    public void Read_NoCatalogue_IsRefused(string json, string reason) => Refused(json, reason);

    [Theory]
    [InlineData("\"canary\":\"a-0\"", "\"canary\":\"b\"", "the canary 'b' is none of the bugs")]
    [InlineData("\"id\":\"a-1\"", "\"id\":\"a-0\"", "2 bugs are called 'a-0'")]
    [InlineData("\"id\":\"a-1\",\"area\":\"a\"", "\"id\":\"a-1\",\"area\":\"z\"", "bug 'a-1' names the unknown area 'z'")]
    [InlineData("{bug} ? 1 : 1", "1", "bug 'a-1' would always be active in f.cs")]
    [InlineData("\"why\":\"y1\"", "\"why\":\"y1\",\"also\":[{\"file\":\"g.cs\",\"find\":\"q\",\"replace\":\"r\"}]", "bug 'a-1' would always be active in g.cs")]
    [InlineData("\"why\":\"y1\"", "\"why\":\"y1\",\"equivalent\":\"\"", "bug 'a-1' is called equivalent without a reason")]
    [InlineData("\"why\":\"y0\"", "\"why\":\"y0\",\"equivalent\":\"because\"", "the canary 'a-0' is called equivalent")]
    public void Read_CatalogueThatCannotBe_NamesTheFault(string find, string replace, string reason)
    {
        string json = Json();
        Assert.Contains(find, json, StringComparison.Ordinal);

        Refused(json.Replace(find, replace, StringComparison.Ordinal), reason);
    }

    [Fact]
    public void Choose_OneBug_PutsTheCanaryFirst() => Assert.Equal(["a-0", "a-3"], Read(Json()).Choose(["a-3"]).Select(bug => bug.Id));

    [Fact]
    public void Choose_AnArea_GivesAllOfItOnce() => Assert.Equal(["a-0", "a-1", "a-2", "a-3", "a-4"], Read(Json()).Choose(["a"]).Select(bug => bug.Id));

    [Fact]
    public void Choose_TheCanary_GivesItAlone() => Assert.Equal(["a-0"], Read(Json()).Choose(["canary"]).Select(bug => bug.Id));

    [Fact]
    public void Choose_UnknownName_NamesTheAreas()
    {
        CatalogueException error = Assert.Throws<CatalogueException>(() => Read(Json()).Choose(["q"]));

        Assert.Equal("No area and no bug is called 'q'. Areas: a.", error.Message);
    }

    private static string Json()
    {
        IEnumerable<string> bugs = Enumerable.Range(0, 5).Select(number =>
            $$"""{"id":"a-{{number}}","area":"a","breaks":"{{(number == 1 ? "Liveness" : "Safety")}}","file":"f.cs","find":"x{{number}}","replace":"{bug} ? {{number}} : {{number}}","why":"y{{number}}"}""");
        return $$"""{"canary":"a-0","areas":[{"name":"a","simulated":true,"tests":[]}],"bugs":[{{string.Join(',', bugs)}}]}""";
    }

    private static Catalogue Read(string json)
    {
        string file = Path.Combine(Path.GetTempPath(), $"dike-catalogue-{Guid.NewGuid():N}.json");
        File.WriteAllText(file, json);
        try
        {
            return Catalogue.Read(file);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static void Refused(string json, string reason)
    {
        CatalogueException error = Assert.Throws<CatalogueException>(() => Read(json));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }
}

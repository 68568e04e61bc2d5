using Dike.Planted;

namespace Dike.House.Tests;

/// <summary>How bugs get into a text: each exactly where its text stands, and never where that is not clear.</summary>
public sealed class PlantingTests
{
    private const string Text = "if (a < b)\nif (c < d)\n";

    [Fact]
    public void Plant_SeveralBugs_AsksForEachInItsPlace()
    {
        string planted = Planting.Plant(Text, [Of("second", "c < d", "{bug} || c < d"), Of("first", "a < b", "!{bug} && a < b")]);

        Assert.Equal("if (!global::Dike.PlantedBug.Is(\"first\") && a < b)\nif (global::Dike.PlantedBug.Is(\"second\") || c < d)\n", planted);
    }

    [Fact]
    public void Plant_TextThatIsGone_NamesBugAndFile() =>
        Refused("Bug 'gone': its text does not occur in f.cs any more.", Of("gone", "e < f", "{bug}"));

    [Fact]
    public void Plant_TextThatOccursTwice_IsRefused() => Refused("Bug 'twice': its text occurs more than once in f.cs.", Of("twice", "if (", "{bug}"));

    [Fact]
    public void Plant_OverlappingBugs_NamesBoth() =>
        Refused("Bugs 'one' and 'two' overlap in f.cs", Of("two", "< b)\nif (c", "{bug}"), Of("one", "a < b", "{bug}"));

    [Fact]
    public void PlantAll_BugOfTwoFiles_ChangesBoth()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("dike-planting-");
        try
        {
            File.WriteAllText(Path.Combine(folder.FullName, "f.cs"), "one");
            File.WriteAllText(Path.Combine(folder.FullName, "g.cs"), "two");
            Bug bug = Of("both", "one", "{bug}1").Bug with { Also = [new Place("g.cs", "two", "{bug}2")] };

            (string File, string Text)[] planted = [.. Planting.PlantAll(folder.FullName, [bug])];

            Assert.Equal([("f.cs", "global::Dike.PlantedBug.Is(\"both\")1"), ("g.cs", "global::Dike.PlantedBug.Is(\"both\")2")], planted);
            Assert.Equal("one", File.ReadAllText(Path.Combine(folder.FullName, "f.cs")));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void PlantAll_FileThatIsGone_NamesBugAndFile()
    {
        CatalogueException error = Assert.Throws<CatalogueException>(() => Planting.PlantAll(Path.GetTempPath(), [Of("lost", "x", "{bug}").Bug with { File = "no/such.cs" }]).Count());

        Assert.StartsWith("Bug 'lost': there is no file no/such.cs", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Mirror_FolderOfAnEarlierRun_ChangesOnlyWhatDiffers()
    {
        string folder = Directory.CreateTempSubdirectory("dike-planting-").FullName;
        try
        {
            var earlier = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
            PlantedCopy.Mirror(new Dictionary<string, byte[]> { ["a/same"] = [1], ["a/edited"] = [2], ["a/gone"] = [3], ["a/obj/x"] = [4] }, folder);
            File.SetLastWriteTimeUtc(Path.Combine(folder, "a/same"), earlier);

            PlantedCopy.Mirror(new Dictionary<string, byte[]> { ["a/same"] = [1], ["a/edited"] = [5], ["b/new"] = [6] }, folder);

            Assert.Equal<byte>([1, 4, 5, 6], Directory.GetFiles(folder, "*", SearchOption.AllDirectories).SelectMany(File.ReadAllBytes).Order());
            Assert.Equal(earlier, File.GetLastWriteTimeUtc(Path.Combine(folder, "a/same")));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static (Bug Bug, Place Place) Of(string id, string find, string replace)
    {
        var bug = new Bug(id, "Some.Tests ATests", "why", "f.cs", find, replace);
        return (bug, bug.Places.Single());
    }

    private static void Refused(string reason, params (Bug Bug, Place Place)[] bugs)
    {
        CatalogueException error = Assert.Throws<CatalogueException>(() => Planting.Plant(Text, bugs));

        Assert.StartsWith(reason, error.Message, StringComparison.Ordinal);
    }
}

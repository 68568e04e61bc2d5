namespace Dike.Planted;

/// <summary>
/// Puts bugs into a copy of the source, all at once: each stands behind the question whether it is the active one, so one build serves for all. A bug whose text does not occur
/// exactly once, or overlaps another's, is refused by name: the source has moved on, and the bug would test nothing.
/// </summary>
internal static class Planting
{
    /// <summary>Plants bugs into the files of a repository.</summary>
    /// <returns>The path of each file concerned, from the top, and its text with the bugs in it. Nothing is written.</returns>
    /// <exception cref="CatalogueException">A bug does not fit.</exception>
    public static IEnumerable<(string File, string Text)> PlantAll(string repository, IEnumerable<Bug> bugs)
    {
        IEnumerable<(Bug Bug, Place Place)> places = bugs.SelectMany(bug => bug.Places.Select(place => (bug, place)));
        foreach (IGrouping<string, (Bug Bug, Place Place)> inFile in places.GroupBy(place => place.Place.File, StringComparer.Ordinal))
        {
            string file = Path.Combine(repository, inFile.Key);
            if (!File.Exists(file))
            {
                throw new CatalogueException(
                    $"Bug '{inFile.First().Bug.Id}': there is no file {inFile.Key} below {repository}. Update the catalogue.");
            }

            yield return (inFile.Key, Plant(File.ReadAllText(file), [.. inFile]));
        }
    }

    /// <summary>Plants bugs into one file's text.</summary>
    /// <exception cref="CatalogueException">A bug does not fit.</exception>
    public static string Plant(string text, IReadOnlyCollection<(Bug Bug, Place Place)> bugs)
    {
        (int At, Bug Bug, Place Place)[] places = [.. bugs.Select(bug => (At: PlaceOf(text, bug.Bug, bug.Place), bug.Bug, bug.Place)).OrderBy(place => place.At)];
        foreach (((int At, Bug Bug, Place Place) one, (int At, Bug Bug, Place Place) next) in places.Zip(places.Skip(1)))
        {
            if (one.At + one.Place.Find.Length > next.At)
            {
                throw new CatalogueException($"Bugs '{one.Bug.Id}' and '{next.Bug.Id}' overlap in {one.Place.File}: give one of them another text to find.");
            }
        }

        foreach ((int at, Bug bug, Place place) in places.Reverse())
        {
            text = string.Concat(text.AsSpan(0, at), Guarded(bug, place), text.AsSpan(at + place.Find.Length));
        }

        return text;
    }

    /// <summary>The class that the planted code asks. Every project of the product gets its own, because a shared one would be a reference that the product does not have.</summary>
    public static string AskedClass(string variable) =>
        $$"""
        namespace Dike;

        internal static class PlantedBug
        {
            private static readonly string? Active = System.Environment.GetEnvironmentVariable("{{variable}}");

            public static bool Is(string id) => string.Equals(id, Active, System.StringComparison.Ordinal);
        }

        """;

    private static int PlaceOf(string text, Bug bug, Place place)
    {
        int at = text.IndexOf(place.Find, StringComparison.Ordinal);
        if (at < 0)
        {
            throw new CatalogueException($"Bug '{bug.Id}': its text does not occur in {place.File} any more. Look at what replaced it and mend the catalogue.");
        }

        return text.IndexOf(place.Find, at + 1, StringComparison.Ordinal) < 0
            ? at
            : throw new CatalogueException($"Bug '{bug.Id}': its text occurs more than once in {place.File}. Make it longer.");
    }

    private static string Guarded(Bug bug, Place place) =>
        place.Replace.Replace(Bug.Placeholder, $"global::Dike.PlantedBug.Is(\"{bug.Id}\")", StringComparison.Ordinal);
}

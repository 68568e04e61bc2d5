namespace Dike.Planted;

/// <summary>
/// A place in the product's source, and what stands there while the bug is active.
/// Where a second layer of the product would make up for the first, the bug breaks both.
/// </summary>
/// <param name="Id">Its name, which begins with its feature.</param>
/// <param name="Check">The <see cref="Planted.Check"/> that must catch it.</param>
/// <param name="Why">What goes wrong with it.</param>
/// <param name="File">The file, from the top of the repository.</param>
/// <param name="Find">Text that occurs exactly once in the file.</param>
/// <param name="Replace">What is put in its place; <see cref="Placeholder"/> in it becomes the question whether the bug is active.</param>
/// <param name="Also">The further places that it changes.</param>
internal sealed record Bug(string Id, string Check, string Why, string File, string Find, string Replace, IReadOnlyList<Place>? Also = null)
{
    /// <summary>Must stand in every replacement: without it the bug would be there for all others, too.</summary>
    public const string Placeholder = "{bug}";

    /// <summary>All places that it changes.</summary>
    public IEnumerable<Place> Places => (Also ?? []).Prepend(new Place(File, Find, Replace));
}

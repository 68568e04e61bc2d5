using System.Globalization;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>The names of the files that hold one snapshot each.</summary>
internal static class SnapshotPaths
{
    public const string Suffix = ".snapshot";
    public const string PatchSuffix = ".patch";

    /// <param name="name">The snapshot.</param>
    /// <param name="baseSlot">Null unless it is a patch.</param>
    public static string FileOf(SnapshotName name, Slot? baseSlot) => baseSlot is { } slot
        ? string.Create(CultureInfo.InvariantCulture, $"{name.Group.Value}-{slot.Value:d20}-{name.Slot.Value:d20}{PatchSuffix}")
        : string.Create(CultureInfo.InvariantCulture, $"{name.Group.Value}-{name.Slot.Value:d20}{Suffix}");

    /// <summary>Null for any other file.</summary>
    public static (SnapshotName Name, Slot? BaseSlot)? Parse(string file)
    {
        long?[] numbers = [.. Path.GetFileNameWithoutExtension(file).Split('-').Select(NumberOf)];
        return (Path.GetExtension(file), numbers) switch
        {
            (Suffix, [<= int.MaxValue and long group, > 0 and long slot]) => (new(new GroupId((int)group), new Slot(slot)), null),
            (PatchSuffix, [<= int.MaxValue and long group, > 0 and long from, long slot]) when from < slot =>
                (new(new GroupId((int)group), new Slot(slot)), new Slot(from)),
            _ => null,
        };
    }

    public static long? NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;
}

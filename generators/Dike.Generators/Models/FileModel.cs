using System.Collections.Immutable;
using Dike.Generators.Shapes;

namespace Dike.Generators.Models;

/// <summary>One generated file.</summary>
/// <param name="HintName">Its name.</param>
/// <param name="Machines">What it is for.</param>
internal sealed record FileModel(string HintName, EquatableArray<MachineModel> Machines)
{
    /// <summary>Up to so many machines have a file each. After every keystroke the compiler compares the name of each file with that of every other: for a thousand that takes 3 ms.</summary>
    public const int MostFiles = 256;

    public static IEnumerable<FileModel> Of(ImmutableArray<MachineModel> machines) => machines.Length <= MostFiles
        ? machines.Select(machine => new FileModel(machine.HintName, new([machine])))
        : machines.OrderBy(machine => machine.HintName, StringComparer.Ordinal).GroupBy(machine => WireNames.TagOf(machine.HintName) % MostFiles).OrderBy(share => share.Key)
            .Select(share => new FileModel($"Machines.{share.Key:x2}.g.cs", new(share)));
}

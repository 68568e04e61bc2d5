using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>What two schemas of a machine alone tell of a deploy, before any value is met. Pure.</summary>
/// <param name="older">The build that has the data, or that runs.</param>
/// <param name="newer">The build that is deployed.</param>
internal sealed class BuildComparison(MachineSchema older, MachineSchema newer)
{
    private IEnumerable<string> Shared =>
        older.Sheet.Methods.Select(line => line.Name).Intersect(newer.Sheet.Methods.Select(line => line.Name));

    /// <inheritdoc cref="ConversionPlanner.Lapses"/>
    public IEnumerable<string> Lapses => Stored(older).SelectMany(converter => converter.Lapses).Distinct();

    /// <summary>The refusals that data of an earlier release is spared, because that release converted it by a guess.</summary>
    public IEnumerable<string> Guesses => older.IsStrict || !newer.IsStrict || older.Sheet.Head is null
        ? []
        : from guess in Stored(older.AsStrict()).SelectMany(strict => strict.Obstacles).Except(Stored(older).SelectMany(one => one.Obstacles))
          select $"Data of {newer.Sheet.Machine} from before Dike 0.4 is converted by a guess, as that release did. Check it. "
              + $"Newer data would be refused: {guess}";

    /// <summary>Why calls would fail while both builds run, whichever is newer. Using an addition too early is not among them.</summary>
    public IEnumerable<string> Conflicts => Renames.Concat(Shared.SelectMany(ConflictsOf)).Distinct();

    private IEnumerable<string> Renames =>
        from gone in older.Sheet.Methods.ExceptBy(Shared, line => line.Name)
        where IsCallable(older, gone) && !newer.Drops(gone.Name)
        from added in newer.Sheet.Methods.ExceptBy(Shared, line => line.Name)
        where IsCallable(newer, added) && !older.Drops(added.Name) && SignatureOf(added) == SignatureOf(gone)
        let keep = SignalRename.AdviceFor(gone.Name) ?? $"For a rename, keep the wire name with [{gone.Kind}(\"{gone.Name}\")]. "
        select $"{gone.Name} is gone, and {added.Name} has its signature. {keep}"
            + $"Otherwise add \"{SchemaNote.MethodPrefix}{gone.Name}\" to [StateMachine(Removed = [...])].";

    public static bool IsCallable(MachineSchema schema, ContractLine method) =>
        !SchemaNote.IsEvent(method.Name) && !schema.Notes(SchemaNote.Internal, method.Name).Any();

    private static string SignatureOf(ContractLine method) =>
        $"{method.Kind} {string.Join(' ', method.Parameters.Select(parameter => parameter.BareType))} {method.Result}";

    private IEnumerable<ValueConverter> Stored(MachineSchema source) => source.Sheet.Commands.Select(line => line.Name).Intersect(Shared)
        .SelectMany(method => new[] { ValueConverter.OfArguments(source, newer, method), ValueConverter.OfResult(source, newer, method) })
        .Prepend(ValueConverter.OfState(source, newer));

    private IEnumerable<string> ConflictsOf(string method)
    {
        (ContractLine was, ContractLine now) = (older.Sheet.Find(LineKind.Command, method)!, newer.Sheet.Find(LineKind.Command, method)!);
        if (was.Kind != now.Kind)
        {
            return [$"{was.Title} has become {now.Title}. Give one of them another name."];
        }

        // A message waits until its group has switched, so one way is enough. An effect never leaves its group.
        bool isEvent = SchemaNote.IsEvent(method);
        if (!isEvent && !(IsCallable(older, was) && IsCallable(newer, now)))
        {
            bool isEffect = newer.Notes(SchemaNote.Internal, method).Concat(older.Notes(SchemaNote.Internal, method)).Contains(SchemaNote.Effect);
            return isEffect || ValueConverter.OfArguments(newer, older, method).Conflicts is []
                ? []
                : ValueConverter.OfArguments(older, newer, method).Conflicts;
        }

        // The way back is worth naming only once there is a way forward.
        string[] forward = Between(older, newer);
        return forward.Length > 0 ? forward : Between(newer, older);

        string[] Between(MachineSchema from, MachineSchema to) =>
            [.. ValueConverter.OfArguments(from, to, method, isEvent).Conflicts, .. ValueConverter.OfResult(from, to, method).Conflicts];
    }
}

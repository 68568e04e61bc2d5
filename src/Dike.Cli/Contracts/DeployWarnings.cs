using Dike.Compatibility;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Cli.Contracts;

/// <summary>The changes that nodes accept, although they can alter data.</summary>
internal sealed class DeployWarnings(BuiltMachine older, BuiltMachine newer)
{
    public IEnumerable<string> Losses => [.. DeletedMembers, .. DeletedCalls, .. DeletedEvents, .. Resets, .. ForgottenRenames, .. ForgottenRemovals];

    private IEnumerable<string> Commands => older.Schema.Sheet.Commands.Select(line => line.Name);

    private IEnumerable<string> DeletedMembers => Commands.Select(method => ValueConverter.OfArguments(older.Schema, newer.Schema, method))
        .Prepend(ValueConverter.OfState(older.Schema, newer.Schema))
        .SelectMany(converter => converter.Deleted).Distinct()
        .Select(member => $"The deploy deletes the data of {member}, because Removed lists it.");

    private IEnumerable<string> DeletedCalls =>
        from method in Commands.Where(newer.Schema.Drops)
        select $"The deploy deletes all pending calls of {method}, such as timers, schedules and dead letters, because Removed lists it.";

    private IEnumerable<string> DeletedEvents =>
        from name in Commands.Where(SchemaNote.IsEvent).Intersect(newer.Schema.Notes(SchemaNote.Removed))
        where newer.Schema.Sheet.Find(LineKind.Command, name) is null
        select $"The deploy deletes the retained events of {name}, because Removed lists it.";

    /// <summary>The members that an old caller drops from a result, and then lacks in an argument.</summary>
    private IEnumerable<string> Resets
    {
        get
        {
            ContractLine[] calls = [.. older.Schema.Sheet.Methods.Where(line => BuildComparison.IsCallable(older.Schema, line))];
            IEnumerable<string> read = calls.SelectMany(call => ValueConverter.OfResult(older.Schema, newer.Schema, call.Name).Added);
            return from command in calls.Where(line => line.Kind == LineKind.Command)
                   from member in ValueConverter.OfArguments(older.Schema, newer.Schema, command.Name).Added.Intersect(read)
                   select $"A caller of the previous build resets {member} if it passes a value that it has read back to {command.Name}. "
                       + "Set that member only once all callers have this build.";
        }
    }

    /// <summary>The changed commands that apply the older build's log, because they read the version.</summary>
    public IEnumerable<string> Trusted =>
        from part in newer.Changed(older).Except(newer.Unguarded(older))
        where part.StartsWith(CodePart.CommandPrefix, StringComparison.Ordinal) && newer.MinVersion <= older.Version
        select Invariant($"Nodes trust the changed {part} to keep its results and state under version {older.Version}, and replicas diverge ")
            + Invariant($"if it does not. Put every change in it under context.Version > {older.Version}, or keep Version at {older.Version}.");

    /// <summary>Once an attribute is gone, no later build knows what a name meant.</summary>
    private IEnumerable<string> ForgottenRenames =>
        from member in newer.Schema.Sheet.Lines.Where(line => line is { IsMember: true, IsRetired: false })
        from name in older.Schema.Notes(SchemaNote.Renamed, member.Name).Except(newer.Schema.Notes(SchemaNote.Renamed, member.Name))
        select $"{SchemaNote.MemberOf(SchemaNote.ShortNameOf(member.Owner), member.Member.Name)} has lost [RenamedFrom(\"{name}\")]. "
            + Forgotten("rename", name);

    private IEnumerable<string> ForgottenRemovals =>
        from name in older.Schema.Notes(SchemaNote.Removed).Except(newer.Schema.Notes(SchemaNote.Removed))
        where !name.Contains(':', StringComparison.Ordinal)
        select $"Removed no longer lists {name}. " + Forgotten("removal", name);

    private static string Forgotten(string change, string name) =>
        $"A backup from before that {change} is refused, or gives its data to any member that is named {name}. Keep it while such a backup exists.";
}

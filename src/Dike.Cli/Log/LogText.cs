using System.Globalization;
using Dike.Storage.Files;
using Spectre.Console;

namespace Dike.Cli.Log;

/// <summary>A survey for people: <c>inspect</c> shows what is there in tables, both end with what a start would do.</summary>
internal static class LogText
{
    public static void Write(Terminal terminal, LogOptions options, DirectorySurvey survey)
    {
        TextWriter output = terminal.Output;
        output.WriteLine(survey.Directory);
        output.WriteLine($"  node         {survey.Node ?? "unknown"}, incarnation {survey.Incarnation ?? "unknown"}");
        output.WriteLine($"  cluster      {survey.Cluster ?? "unknown"}, {survey.ClusterId?.ToString() ?? "id unknown"}");
        output.WriteLine(survey.KeptBy is null ? $"  journal      {survey.JournalId ?? "none"}" : $"  log          kept by '{survey.KeptBy}', not examined");
        output.WriteLine(Text($"  formats      journal {survey.JournalFormat}, documents {survey.DocumentFormat}, snapshots {survey.SnapshotFormat}"));
        if (!options.IsVerdict)
        {
            WriteTables(terminal, options, survey);
        }

        if (survey.IsInUse)
        {
            output.WriteLine("In use by a running node: the end may be incomplete, and what looks damaged may be half written.");
        }

        foreach (Damage damage in survey.Damages)
        {
            WriteDamage(output, damage);
        }

        if (survey.End is { } end)
        {
            WriteEnd(output, end);
        }

        output.WriteLine(Verdict(options, survey));
    }

    private static void WriteTables(Terminal terminal, LogOptions options, DirectorySurvey survey)
    {
        var tables = new RowTables(terminal, options.Rows);
        tables.Write("documents", survey.Documents, ["document", "bytes"], one => [one.Name, Number(one.Bytes) ?? "damaged"]);
        tables.Write(
            "segments",
            survey.Segments,
            ["segment", "generation", "bytes", "blocks", "used", "LSNs", "runs", "watermark"],
            one => [Number(one.Number), Number(one.Generation), Number(one.Bytes), Number(one.Blocks), Number(one.UsedBlocks), Range(one.FirstLsn, one.LastLsn), Range(one.FirstRun, one.LastRun), Number(one.Watermark)]);
        tables.Write(
            "groups",
            survey.Groups,
            ["group", "records", "payload bytes", "slots", "promised", "accepted", "decided", "configuration", "snapshot"],
            one =>
            [
                Number(one.Group), string.Join('\n', one.Records.Select(kind => Text($"{kind.Key} {kind.Value:N0}"))), Number(one.PayloadBytes), Range(one.FirstSlot, one.LastSlot) + (one.MayLackEntries ? ", more may be lost" : ""),
                one.Promised, one.Accepted, Number(one.Decided), Number(one.Configuration), Number(one.SnapshotSlot),
            ]);
        tables.Write(
            "snapshots",
            survey.Snapshots,
            ["group", "slot", "bytes", "members", "use"],
            one => [Number(one.Group), Number(one.Slot), Number(one.Bytes) ?? "damaged", string.Join(", ", one.Members.Select(member => Text($"{member.Node} ({member.Replica})"))), UseOf(one, survey)]);
        if (options.Group is { } group)
        {
            tables.Write(
                Text($"records of group {group}"),
                survey.Records,
                ["position", "segment", "kind", "configuration", "ballot", "slots", "payload bytes"],
                one => [Number(one.Position), Number(one.Segment), one.Kind, Number(one.Configuration), one.Ballot, Range(one.First, one.Last), Number(one.PayloadBytes)],
                survey.RecordsFound);
        }

        if (options.Segment is { } segment)
        {
            tables.Write(
                Text($"batches of segment {segment}"),
                survey.Batches,
                ["offset", "kind", "run", "LSNs", "watermark", "records", "last position"],
                one => [Number(one.Offset), one.Kind, Number(one.Run), Range(one.FirstLsn, one.LastLsn), Number(one.Watermark), Number(one.Records), Number(one.LastPosition)],
                survey.BatchesFound);
        }
    }

    private static string UseOf(SnapshotSurvey snapshot, DirectorySurvey survey) => survey.KeptBy is not null ? "not known" : snapshot.IsNeeded ? "the log starts here" : "spare";

    private static void WriteDamage(TextWriter output, Damage damage)
    {
        output.WriteLine($"Damaged: {damage.Message}");
        string lsn = damage.Lsn is null ? "" : Text($", LSN {damage.Lsn}");
        output.WriteLine(Text($"  at offset {damage.Offset} of {damage.File}{lsn}"));
        foreach (AffectedSlots affected in damage.Affected)
        {
            output.WriteLine(Text($"  affected: group {affected.Group}, {(affected.First is null ? "no slots" : Text($"slots {affected.First}..{affected.Last}"))}"));
        }

        if (damage.IsRepairable)
        {
            output.WriteLine("  only the payload is lost: a start fetches it from the other members of the group; where there are none, it is refused");
        }
        else if (!damage.StopsStart)
        {
            output.WriteLine("  a start would not notice");
        }
    }

    private static void WriteEnd(TextWriter output, JournalEnd end)
    {
        output.WriteLine(Text($"The journal ends at offset {end.Offset} of {end.File} (LSN {end.NextLsn}): {end.Records:N0} records, the last at position {end.LastPosition}."));
        if (end.CutBlocks > 0)
        {
            output.WriteLine(Text($"Torn tail, blocks cut at a start from there on: {end.CutBlocks}. They are of a write that had not been synced; nobody was told of it, so nothing is lost."));
        }
    }

    private static string Verdict(LogOptions options, DirectorySurvey survey) => survey switch
    {
        { IsClean: false, KeptBy: not null } =>
            Text($"Damages found: {survey.Damages.Length}. The log was not examined, and with it which snapshots a start needs. What to do: docs/operations/storage-errors.md."),
        { KeptBy: not null } => options.IsVerdict ? "No damage in documents and snapshots. The log was not examined." : "No damage found; log verify reads the snapshots, too. The log was not examined.",
        { IsClean: false } when survey.Damages.Any(damage => damage.StopsStart) =>
            Text($"Damages found: {survey.Damages.Length}. The node, or a group of it, does not start like this. What to do: docs/operations/storage-errors.md."),
        { IsClean: false } when survey.Damages.All(damage => damage.IsRepairable) =>
            Text($"Damages found: {survey.Damages.Length}. A node of several starts, and repairs them from the others. Check the disk."),
        { IsClean: false } => Text($"Damages found: {survey.Damages.Length}. A start would not notice: see to them before it."),
        { JournalId: null } => "There is no journal yet: a start makes one.",
        _ when options.IsVerdict => "Clean: a start recovers everything that was synced.",
        _ => "No damage found; log verify reads the snapshots, too.",
    };

    private static string? Number(long? value) => value is null ? null : Text($"{value:N0}");

    private static string? Range(long? first, long? last) => first is null ? null : Text($"{first}..{last}");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}

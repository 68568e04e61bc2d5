using System.Text.Json;
using Dike.Cli.Simulation;
using Dike.Compatibility;

namespace Dike.Cli.Contracts;

/// <summary>The contract of one machine, as JSON.</summary>
internal sealed record ContractDocument(string Machine, string[] Lines);

/// <summary>One change, as JSON.</summary>
internal sealed record ChangeDocument(string Verdict, string Machine, string Change);

/// <summary>Does what <c>contract</c> was asked for: <see cref="ContractDiff"/> judges, as for the analyzers and the nodes, and this reports. Its methods return an <see cref="ExitCode"/>.</summary>
internal sealed class ContractJob(Terminal terminal, bool isJson)
{
    public int Show(string path)
    {
        ContractSet contracts = ContractSource.Read(path);
        ContractDocument[] documents = [.. contracts.Sheets.Select(sheet => new ContractDocument(sheet.Machine, [.. sheet.Lines.Select(line => line.ToString())]))];
        terminal.Output.Write(isJson ? JsonSerializer.Serialize(documents, ReportJson.Readable.ContractDocumentArray) + "\n" : contracts.ToString());
        return ExitCode.Done;
    }

    public int Diff(string olderPath, string? newerPath)
    {
        if (newerPath is null && !Directory.Exists(olderPath))
        {
            throw new UsageException($"'{olderPath}' is no directory. Name that of a project, or two things to compare.");
        }

        string shipped = Path.Combine(olderPath, ContractSet.ShippedFile);
        ContractSet older = newerPath is not null ? ContractSource.Read(olderPath) : File.Exists(shipped) ? ContractSource.Read(shipped) : new ContractSet();
        ContractSet newer = ContractSource.Read(newerPath ?? olderPath);
        (string Machine, ContractChange Change)[] changes =
        [
            .. from machine in older.Sheets.Concat(newer.Sheets).Select(sheet => sheet.Machine).Distinct().Order(StringComparer.Ordinal)
               from change in ContractDiff.Of(older.Find(machine), newer.Find(machine))
               select (machine, change),
        ];
        ChangeDocument[] documents = [.. changes.Select(one => new ChangeDocument(one.Change.Verdict.ToString().ToLowerInvariant(), one.Machine, one.Change.Text))];
        documents =
        [
            .. documents,
            .. from was in BuiltMachine.AllIn(olderPath, older)
               join now in BuiltMachine.AllIn(newerPath ?? olderPath, newer) on was.Key equals now.Key
               from document in BuildDiff.Of(was.Key, was.Value, now.Value)
               select document,
        ];
        terminal.Output.WriteLine(isJson
            ? JsonSerializer.Serialize(documents, ReportJson.Readable.ChangeDocumentArray)
            : string.Join('\n', documents.Select(one => $"{one.Verdict}: {one.Machine}: {one.Change}").DefaultIfEmpty("No changes.")));
        return changes.Any(one => one.Change.Verdict == ChangeVerdict.Incompatible) ? ExitCode.Failed : ExitCode.Done;
    }
}

using System.Text.Json;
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

    public int Diff(string olderPath, string? newerPath, bool judgesDeploy = false, bool acceptsWarnings = false)
    {
        if (newerPath is null && !Directory.Exists(olderPath))
        {
            throw new UsageException($"'{olderPath}' is no directory. Name that of a project, or two things to compare.");
        }

        string shipped = Path.Combine(olderPath, ContractSet.ShippedFile);
        ContractSet older = newerPath is not null ? ContractSource.Read(olderPath) : File.Exists(shipped) ? ContractSource.Read(shipped) : new ContractSet();
        ContractSet newer = ContractSource.Read(newerPath ?? olderPath);
        (string Machine, BuiltMachine Was, BuiltMachine Now)[] builds =
        [
            .. from was in BuiltMachine.AllIn(olderPath, older)
               join now in BuiltMachine.AllIn(newerPath ?? olderPath, newer) on was.Key equals now.Key
               select (was.Key, was.Value, now.Value),
        ];
        (string Machine, ContractChange Change)[] changes =
        [
            .. from machine in older.Sheets.Concat(newer.Sheets).Select(sheet => sheet.Machine).Distinct().Order(StringComparer.Ordinal)
               from change in builds.Any(one => one.Machine == machine)
                   ? ContractDiff.OfBuilds(older.Find(machine)!, newer.Find(machine)!)
                   : ContractDiff.Of(older.Find(machine), newer.Find(machine))
               select (machine, change),
        ];
        ChangeDocument[] documents =
            [.. changes.Select(one => new ChangeDocument(one.Change.Verdict.ToString().ToLowerInvariant(), one.Machine, one.Change.Text))];
        bool hasNew = newer.Sheets.Any(sheet => older.Find(sheet.Machine) is null);
        string[] lost = [.. BuiltMachine.AllIn(olderPath, older).Keys.Where(machine => hasNew && newer.Find(machine) is null)];
        if (judgesDeploy && builds.Length + lost.Length == 0)
        {
            throw new UsageException("--deploy needs two assemblies that were built with Dike 0.3 or later. Name their .dll files.");
        }

        documents = [.. documents, .. builds.SelectMany(one => BuildDiff.Of(one.Machine, one.Was, one.Now))];
        (string Machine, DeployForecast Deploy)[] forecasts = [.. builds.Select(one => (one.Machine, new DeployForecast(one.Was, one.Now)))];
        documents =
        [
            .. documents,
            .. from forecast in forecasts
               where forecast.Deploy.HasNews || documents.Any(one => one.Machine == forecast.Machine)
               from line in forecast.Deploy.Lines
               select new ChangeDocument("deploy", forecast.Machine, line),
            .. lost.Select(machine => new ChangeDocument("deploy", machine, DeployForecast.OfLost(machine))),
        ];
        terminal.Output.WriteLine(isJson
            ? JsonSerializer.Serialize(documents, ReportJson.Readable.ChangeDocumentArray)
            : string.Join('\n', documents.Select(one => $"{one.Verdict}: {one.Machine}: {one.Change}").DefaultIfEmpty("No changes.")));
        bool fails = judgesDeploy
            ? lost.Length > 0 || Fails([.. forecasts.Select(one => one.Deploy)], acceptsWarnings)
            : changes.Any(one => one.Change.Verdict == ChangeVerdict.Incompatible);
        return fails ? ExitCode.Failed : ExitCode.Done;
    }

    private bool Fails(DeployForecast[] forecasts, bool acceptsWarnings)
    {
        if (forecasts.Any(forecast => forecast.Refusals.Length > 0))
        {
            return true;
        }

        if (acceptsWarnings || forecasts.All(forecast => forecast.Warnings.Length == 0))
        {
            return false;
        }

        terminal.Error.WriteLine("This deploy can lose data, or the way back. Do what the forecast says, and then add --yes to accept it.");
        return true;
    }
}

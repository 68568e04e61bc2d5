using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Dike.EndToEnd.Tests;

/// <summary>A web app with one machine, and edits of it. The file fault.txt beside its assembly makes it misbehave.</summary>
public sealed class EditedApp : IDisposable
{
    public const string Original = "class Till { long _sum; [Command] public long Add(int n) => _sum += n; }";
    public const string Doubling = """class Till { [RenamedFrom("_sum")] long _total; [Command] public long Add(int n) => _total += 2 * n; }""";
    public const string RenamedField = "class Till { long _total; [Command] public long Add(int n) => _total += n; }";
    public const string RenamedParameter = "class Till { long _sum; [Command] public long Add(int by) => _sum += by; }";
    public const string RenamedClass = "class Safe { long _sum; [Command] public long Add(int n) => _sum += n; }";

    /// <summary>Cannot be rolled back, and adds a machine.</summary>
    public const string Converting = """
        class Till
        {
            string _sum = "";
            [Command] public long Add(int n) => (_sum += new string('x', 2 * n)).Length;
            [Migrate(nameof(_sum))] static string Draw(long old) => new string('x', (int)old);
        }
        [StateMachine] public sealed partial
        """ + " " + RenamedClass;

    private readonly ConcurrentDictionary<string, TemporaryDirectory> _built = new();

    public void Dispose()
    {
        foreach (TemporaryDirectory project in _built.Values)
        {
            project.Dispose();
        }
    }

    internal static void Write(TemporaryDirectory project, string machine)
    {
        string generator = Path.Combine(SampleProcess.Root, "generators", "Dike.Generators", "bin", WatchedProcess.Configuration, "netstandard2.0");
        IEnumerable<string> names = Regex.Matches(machine, @"(?<=class )\w+").Select(match => match.Value);
        string libraries = AppContext.BaseDirectory;
        project.Write("App.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>
              <Import Project="{SampleProcess.Root}/src/Dike/Dike.targets" />
              <ItemGroup>
                <Reference Include="{libraries}Dike.dll;{libraries}Dike.Node.dll;{libraries}MemoryPack.Core.dll" />
                <Reference Include="{libraries}System.IO.Hashing.dll" />
                <Analyzer Include="{generator}/Dike.Generators.dll" />
              </ItemGroup>
            </Project>
            """);
        project.Write("Program.cs", $$"""
            using Dike;

            Fault.At("main");
            var builder = WebApplication.CreateBuilder(args);
            builder.AddDike(dike => dike{{string.Concat(names.Select(name => $".AddStateMachine<{name}>(one => one.Partitions = 2)"))}});
            builder.Services.AddHostedService<Fault>();
            var app = builder.Build();
            app.MapStaticAssets();
            app.MapGet("/", () => app.Configuration["Greeting"] ?? "");
            app.MapGet("/write", () => File.WriteAllText(Path.Combine(AppContext.BaseDirectory, "own.db"), "rows"));
            app.MapGet("/exit", () => app.Lifetime.StopApplication());
            app.Run();

            [StateMachine]
            public sealed partial {{machine}}

            class Fault : IHostedService
            {
                public static void At(string place)
                {
                    string file = Path.Combine(AppContext.BaseDirectory, "fault.txt");
                    string fault = File.Exists(file) ? File.ReadAllText(file) : "";
                    if (fault == $"throw {place}" || fault == $"throw {Environment.GetEnvironmentVariable("Dike__Node__Name")}")
                        throw new Exception("Out of tea.");
                    if (fault == $"hang {place}")
                        new ManualResetEvent(false).WaitOne();
                }

                public Task StartAsync(CancellationToken token) => Task.Run(() => At("service")).WaitAsync(token);

                public Task StopAsync(CancellationToken token) => Task.CompletedTask;
            }
            """);
    }

    /// <summary>Overwrites the files in a directory, as a build does. Each machine is compiled once.</summary>
    internal async Task InstallAsync(TemporaryDirectory target, string machine, string fault = "")
    {
        TemporaryDirectory project = _built.GetOrAdd(machine, _ => new());
        string output = Path.Combine(project.Path, "bin");
        if (!File.Exists(Path.Combine(output, "App.dll")))
        {
            Write(project, machine);
            using var build = new WatchedProcess(["build", project.Path, "-o", output, "-nodeReuse:false"]);
            Assert.Equal(0, await build.ExitAsync());
        }

        foreach (string file in Directory.GetFiles(output))
        {
            File.Copy(file, Path.Combine(target.Path, Path.GetFileName(file)), overwrite: true);
        }

        target.Write("fault.txt", fault);
    }
}

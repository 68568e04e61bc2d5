using System.IO.Compression;
using System.Text;

namespace Dike.Packages.Tests;

/// <summary>The packages as a user gets them.</summary>
[Collection<SharedFeed>]
public sealed class PackageTests(LocalFeed feed)
{
    private const string MemoryPackGenerator = """<ItemGroup><PackageReference Include="MemoryPack.Generator" Version="1.22.0" /></ItemGroup>""";

    private static readonly string[] Build = ["build", "-o", "out"];

    /// <summary>More than a library gets facts of just because it is small.</summary>
    private static readonly string ManyMethods = string.Concat(Enumerable.Range(0, 200).Select(number => $"public static int Add{number}(int n) => n;"));

    [Fact]
    public void Pack_EveryPackage_HasReadmeAndSymbols()
    {
        string[] packages = Directory.GetFiles(feed.Packages, "*.nupkg");

        // --no-build leaves out Dike.Aspire.Hosting, which .ci/aspire packs.
        Assert.Equal(14, packages.Length);
        foreach (string package in packages)
        {
            using ZipArchive content = ZipFile.OpenRead(package);
            Assert.NotNull(content.GetEntry("README.md"));
            Assert.NotNull(content.GetEntry("NOTICE"));
            Assert.NotNull(content.GetEntry("icon.png"));
            if (content.GetEntry("Dike.Templates.nuspec") is not null)
            {
                continue;
            }

            string[] compilerParts = [.. content.Entries.Where(entry => entry.FullName.StartsWith("analyzers/dotnet/cs/", StringComparison.Ordinal)).Select(entry => entry.Name).Order()];
            Assert.Equal(File.Exists(Path.ChangeExtension(package, "snupkg")) ? [] : ["Dike.Analyzers.dll", "Dike.CodeFixes.dll", "Dike.Generators.dll"], compilerParts);
        }
    }

    [SlowFact]
    public async Task Simulator_ShipsInNoPackage()
    {
        string unpacked = feed.MakeDirectory("unpacked");
        CancellationToken token = TestContext.Current.CancellationToken;
        foreach (string package in Directory.GetFiles(feed.Packages, "*.nupkg"))
        {
            await ZipFile.ExtractToDirectoryAsync(package, Path.Combine(unpacked, Path.GetFileName(package)), token);
        }

        Assert.NotEmpty(Directory.GetFiles(unpacked, "Dike.Cli.dll", SearchOption.AllDirectories));
        Assert.Empty(Directory.GetFiles(unpacked, "Dike.Simulator.dll", SearchOption.AllDirectories));
        Assert.All(
            Directory.GetFiles(unpacked, "*.nuspec", SearchOption.AllDirectories),
            manifest => Assert.DoesNotContain("Dike.Simulator", File.ReadAllText(manifest), StringComparison.Ordinal));
    }

    /// <summary>This clone may have any remote or none, so the settings that all packages share are packed in another, around one file.</summary>
    [Fact]
    public async Task Pack_InACloneWithARemote_PackageAndSymbolsLeadToTheCommit()
    {
        Tier.FullOnly();
        string clone = await feed.MakeCloneAsync(
            "https://github.com/example/dike.git",
            [
                "Directory.Build.props", "Directory.Build.targets", "Directory.Packages.props", "global.json", "README.md", "NOTICE",
                "src/icon.png", "src/Directory.Build.props", "src/Dike.Paxos/Dike.Paxos.csproj", "src/Dike.Paxos/Values/Slot.cs",
            ]);
        string commit = (await feed.RunAsync("git", clone, 0, "rev-parse", "HEAD")).Trim();

        await feed.DotnetAsync(clone, 0, "pack", "src/Dike.Paxos", "-p:RunAnalyzers=false", "-o", "out");

        Assert.Matches($"<repository type=\"git\" url=\"https://github.com/example/dike.git\"[^>]* commit=\"{commit}\"", ContentOf("*.nupkg", "Dike.Paxos.nuspec"));
        Assert.Contains($"*\":\"https://raw.githubusercontent.com/example/dike/{commit}/*\"}}}}", ContentOf("*.snupkg", "lib/net10.0/Dike.Paxos.pdb"), StringComparison.Ordinal);
        Assert.Contains($"](https://github.com/example/dike/blob/{commit}/docs/README.md)", ContentOf("*.nupkg", "README.md"), StringComparison.Ordinal);
        Assert.Matches(
            $"(?s)<projectUrl>https://github.com/example/dike<.*/blob/{commit}/CHANGELOG.md</releaseNotes>",
            ContentOf("*.nupkg", "Dike.Paxos.nuspec"));

        string ContentOf(string package, string entry)
        {
            using ZipArchive content = ZipFile.OpenRead(Directory.GetFiles(Path.Combine(clone, "out"), package).Single());
            using var text = new StreamReader(content.GetEntry(entry)!.Open(), Encoding.Latin1);
            return text.ReadToEnd();
        }
    }

    /// <summary>Two processes also have two seeds for the hashes of strings.</summary>
    [SlowFact]
    public async Task Node_OneReference_RunsAndHasTheSameBytesInAnotherProcessCultureAndOrder()
    {
        string project = feed.MakeProject("Host", "Dike.Node", "<PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>" + MemoryPackGenerator, "Shelf.cs", "Program.cs");
        await feed.DotnetAsync(project, 0, Build);

        string one = await feed.DotnetAsync(project, 0, "out/Host.dll", "tr-TR", "Ii", "zä", "Za", "ı");
        string other = await feed.DotnetAsync(project, 0, "out/Host.dll", "sv-SE", "ı", "Za", "zä", "Ii");

        Assert.Matches("^4 books, 7 pages, [0-9a-f]{32}\\s+$", one);
        Assert.Equal(one, other);
    }

    [Fact]
    public async Task RocksDb_OneReference_BringsTheNativeLibrary_AndItsAbsenceIsNoDamage()
    {
        Tier.FullOnly();
        const string Settings = "<PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>";
        string project = feed.MakeProject("OnDisk", "Dike.Storage.RocksDb", Settings, "OnDisk.cs");
        await feed.DotnetAsync(project, 0, Build);
        await feed.DotnetAsync(project, 11, "out/OnDisk.dll");

        Directory.Move(Path.Combine(project, "out", "runtimes"), Path.Combine(project, "away"));
        Assert.Contains("native library cannot be loaded", await feed.DotnetAsync(project, 1, "out/OnDisk.dll"), StringComparison.Ordinal);

        Directory.Move(Path.Combine(project, "away"), Path.Combine(project, "out", "runtimes"));
        await feed.DotnetAsync(project, 12, "out/OnDisk.dll");
    }

    [SlowFact]
    public async Task Dike_OneReference_BringsGeneratorAnalyzersAndContractFiles()
    {
        string project = feed.MakeProject("Machines", "Dike", MemoryPackGenerator, "Shelf.cs");
        await File.WriteAllTextAsync(Path.Combine(project, "DikeContracts.Shipped.txt"), "Shelf machine | partition | 1 | 1", TestContext.Current.CancellationToken);

        string said = await feed.DotnetAsync(project, 1, Build);

        Assert.Contains("error DIKE0021", said, StringComparison.Ordinal);
        Assert.Contains(" 1 Error(s)", said, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Build_ForF5_RunsTheAnalyzers()
    {
        string project = feed.MakeProject("Started", "Dike", "<PropertyGroup><TreatWarningsAsErrors>false</TreatWarningsAsErrors></PropertyGroup>");
        const string Source = "[Dike.StateMachine] partial class Lot { [Dike.Command] public int Bid() => System.Environment.TickCount; }";
        await File.WriteAllTextAsync(Path.Combine(project, "Lot.cs"), Source, TestContext.Current.CancellationToken);

        string said = await feed.DotnetAsync(project, 1, [.. Build, "-p:IsImplicitlyTriggeredBuild=true"]);

        Assert.Contains("error DIKE0001", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PackableType_WithoutItsGenerator_HasOneErrorThatNamesThePackage()
    {
        Tier.FullOnly();
        string project = feed.MakeProject("Post", "Dike", "");
        await File.WriteAllTextAsync(
            Path.Combine(project, "Box.cs"),
            "namespace Post; [MemoryPack.MemoryPackable] public sealed partial record Letter(int Id); [Dike.StateMachine] internal sealed partial class Box { [Dike.Command] public int Put(Letter one) => one.Id; }",
            TestContext.Current.CancellationToken);

        string said = await feed.DotnetAsync(project, 1, Build);

        Assert.Matches("error DIKE0012: .* lacks the package MemoryPack.Generator", said);
        Assert.Contains(" 1 Error(s)", said, StringComparison.Ordinal);
    }

    /// <summary>The analyzers see the code that MemoryPack's generator adds to a type, and Dike's generator does not.</summary>
    [Fact]
    public async Task TrialImports_OfPackableTypes_AreComparedWithTheRecordAsTheyWereGenerated()
    {
        Tier.FullOnly();
        const string Source = """
            namespace Depot.@default;
            [MemoryPack.MemoryPackable] internal sealed partial class Bin { public int Count { get; set => field = int.Max(value, 0); } }
            [MemoryPack.MemoryPackable] internal sealed partial class Bag { public int Count { get; set => field = int.Max(value, 0); } public int Twice => 2 * Count; }
            [Dike.StateMachine] internal sealed partial class Steady { public Bin Held { get; } = new(); }
            [Dike.StateMachine] internal sealed partial class Varying { public Bag Held { get; } = new(); }
            """;
        const string Shipped = """
            Steady machine | key | 1 | 1
            Varying machine | key | 1 | 1
            """;
        string project = feed.MakeProject("Depot", "Dike", MemoryPackGenerator);
        await File.WriteAllTextAsync(Path.Combine(project, "Bins.cs"), Source, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(Path.Combine(project, "DikeContracts.Shipped.txt"), Shipped, TestContext.Current.CancellationToken);

        string said = await feed.DotnetAsync(project, 1, Build);

        Assert.Contains("DIKE0029: In 'Steady' the trial import changes from none to compared", said, StringComparison.Ordinal);
        Assert.Contains("DIKE0029: In 'Varying' the trial import changes from none to imported", said, StringComparison.Ordinal);
    }

    /// <summary>The program answers with the number of commands that nodes would not check.</summary>
    [Fact]
    public async Task Commands_MarkedAsProven_CountOnlyInABuildThatHasProvenThem()
    {
        Tier.FullOnly();
        const string Source = """
            namespace Store;
            [Dike.StateMachine] internal sealed partial class Blobs
            {
                private readonly System.Collections.Generic.List<byte[]> _all = [];
                [Dike.Command(Proven = true)] public void Put(byte[] one) => _all.Add(one);
                private static int Main() => Count<Blobs>();
                private static int Count<T>() where T : class, Dike.IStateMachine<T> => 10 + T.ProvenCommands.Length;
            }
            """;
        const string Removing = """
            <Target Name="Remove" BeforeTargets="BeforeCompile" Condition="'$(LacksAnalyzers)' == 'true'">
              <ItemGroup><Analyzer Remove="@(Analyzer->WithMetadataValue('Filename', 'Dike.Analyzers'));@(Analyzer->WithMetadataValue('Filename', 'Dike.CodeFixes'))" /></ItemGroup>
            </Target>
            """;
        string project = feed.MakeProject("Store", "Dike", "<PropertyGroup><OutputType>Exe</OutputType><NoWarn>DIKE0061</NoWarn></PropertyGroup>" + Removing);
        string file = Path.Combine(project, "Blobs.cs");
        await File.WriteAllTextAsync(file, Source, TestContext.Current.CancellationToken);
        await feed.DotnetAsync(project, 0, Build);
        await feed.DotnetAsync(project, 11, "out/Store.dll");

        await feed.DotnetAsync(project, 0, [.. Build, "-p:DikeProofs=false"]);
        await feed.DotnetAsync(project, 10, "out/Store.dll");

        await File.WriteAllTextAsync(file, Source.Replace("Add(one)", "AddRange(one, one)", StringComparison.Ordinal), TestContext.Current.CancellationToken);
        foreach (string skipping in new[] { "RunAnalyzers=false", "RunAnalyzersDuringBuild=false", "IsImplicitlyTriggeredBuild=true;OptimizeImplicitlyTriggeredBuild=true", "LacksAnalyzers=true" })
        {
            await feed.DotnetAsync(project, 0, [.. Build, "-p:" + skipping]);
            await feed.DotnetAsync(project, 10, "out/Store.dll");
        }

        Assert.Contains("error DIKE0061", await feed.DotnetAsync(project, 1, Build), StringComparison.Ordinal);
    }

    /// <summary>The program answers with the number of commands whose rejections nodes would not undo.</summary>
    [Fact]
    public async Task Commands_ThatRejectBeforeTheyWrite_AreFoundByABuildUnlessProofsAreOff()
    {
        Tier.FullOnly();
        const string Source = """
            namespace Club;
            [Dike.StateMachine] internal sealed partial class Guests
            {
                private readonly System.Collections.Generic.HashSet<int> _all = [];
                [Dike.Command] public Dike.Reply Enter(int one) => _all.Add(one) ? Dike.Reply.Done : Dike.Reply.Reject("inside");
                private static int Main() => Count<Guests>();
                private static int Count<T>() where T : class, Dike.IStateMachine<T> => 10 + T.GuardedCommands.Length;
            }
            """;
        string project = feed.MakeProject("Club", "Dike", "<PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>");
        await File.WriteAllTextAsync(Path.Combine(project, "Guests.cs"), Source, TestContext.Current.CancellationToken);
        await feed.DotnetAsync(project, 0, Build);
        await feed.DotnetAsync(project, 11, "out/Club.dll");

        await feed.DotnetAsync(project, 0, [.. Build, "-p:DikeProofs=false"]);
        await feed.DotnetAsync(project, 10, "out/Club.dll");
    }

    /// <summary>The middle one gets no machine, but a handler that is checked where it stands, in a file that was searched before.</summary>
    [Fact]
    public async Task Helpers_InAnotherProject_AreKnownByTheirSourcesAndCostThatProjectNoFacts()
    {
        Tier.FullOnly();
        string rules = feed.MakeProject("My-Rules.Core", "Dike", "<PropertyGroup><DefineConstants>$(DefineConstants);LATE</DefineConstants><TargetName>Our.Rules</TargetName></PropertyGroup>");
        string bases = feed.MakeProject("Bases", "Dike", """<ItemGroup><ProjectReference Include="../My-Rules.Core/My-Rules.Core.csproj" /></ItemGroup>""");
        string auction = feed.MakeProject("Auction", "Dike", """<ItemGroup><ProjectReference Include="../Bases/Bases.csproj" /></ItemGroup>""");
        await File.WriteAllTextAsync(
            Path.Combine(rules, "Owner's (50%), stamps.cs"),
            "namespace Rules; public sealed class Stamps { private int _n; public int Next() => ++_n; public static int Of(int lastQuery) => Math.Clamp(0, lastQuery, 1); public static int Now =>\n#if LATE\nEnvironment.TickCount +\n#endif\n1; }",
            TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(rules, "Note.cs"),
            """
            using System.Text.Json;
            namespace Rules;
            [System.Text.Json.Serialization.JsonSerializable(typeof(Note))] internal sealed partial class Known : System.Text.Json.Serialization.JsonSerializerContext;
            public sealed record Note(int Size) { public static int Read(string json) => JsonSerializer.Deserialize(json, Known.Default.Note)!.Late(); private int Late() => Environment.TickCount + Size; }
            """,
            TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(Path.Combine(bases, "Sale.cs"), "", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(auction, "Lot.cs"),
            "namespace Auction; [Dike.StateMachine] internal sealed partial class Lot { private readonly Rules.Stamps _all = new(); [Dike.Command] public int Bid() => _all.Next() + Rules.Stamps.Now; "
                + "[Dike.Command] public int Read(string json) => Rules.Note.Read(json); }",
            TestContext.Current.CancellationToken);

        string said = await feed.DotnetAsync(auction, 1, Build);
        await File.WriteAllTextAsync(
            Path.Combine(bases, "Sale.cs"), "namespace Bases; public abstract class Sale { [Dike.Command] public int Open() => Rules.Stamps.Now; }", TestContext.Current.CancellationToken);
        string atHome = await feed.DotnetAsync(auction, 1, [.. Build, "--no-restore"]);

        Assert.Contains("Open → Stamps.Now → Environment.TickCount", atHome, StringComparison.Ordinal);
        Assert.Contains("error DIKE0001: 'Bid' reads a clock, which differs on every replica: Bid → Stamps.Now → Environment.TickCount", said, StringComparison.Ordinal);
        Assert.Contains("Read → Note.Read → Note.Late → Environment.TickCount", said, StringComparison.Ordinal);
        Assert.Contains(" 2 Error(s)", said, StringComparison.Ordinal);
        Assert.Equal(-1, (await File.ReadAllBytesAsync(Path.Combine(auction, "out", "Our.Rules.dll"), TestContext.Current.CancellationToken)).IndexOf("Dike.Facts"u8));
        Assert.Contains("warning DIKE0007: This package is made of a build without facts", await feed.DotnetAsync(rules, 0, "pack", "--no-build", "-c", "Debug", "-p:OutputPath=../Auction/out/", "-p:NoWarn=NU5104"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Helpers_InAProjectWithoutDike_AreCheckedOrFailTheBuild()
    {
        Tier.FullOnly();
        const string Plain = """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>
            </Project>
            """;
        CancellationToken token = TestContext.Current.CancellationToken;
        string records = feed.MakeDirectory("Tickets");
        string desk = feed.MakeProject("Desk", "Dike", """<ItemGroup><ProjectReference Include="../Tickets/Tickets.csproj" /></ItemGroup>""");
        await File.WriteAllTextAsync(Path.Combine(records, "Tickets.csproj"), Plain, token);
        await File.WriteAllTextAsync(
            Path.Combine(records, "Ticket.cs"),
            "namespace Tickets; public sealed record Ticket { public Guid Id { get; init; } = Guid.NewGuid(); }",
            token);
        await File.WriteAllTextAsync(
            Path.Combine(desk, "Clerk.cs"),
            "namespace Desk; [Dike.StateMachine] internal sealed partial class Clerk "
                + "{ [Dike.Command] public Guid Open() => new Tickets.Ticket().Id; }",
            token);

        string mapped = await feed.DotnetAsync(desk, 1, "publish", $"-p:PathMap={Path.GetDirectoryName(records)}=/_");
        string bare = await feed.DotnetAsync(desk, 1, "build", "--no-restore", "-p:DebugType=none");

        Assert.Matches("error DIKE0003: .*Open → new Ticket\\(\\) → Ticket.Id → Guid.NewGuid", mapped);
        Assert.Matches("error DIKE0007: .*add <DebugType>portable</DebugType> to Tickets", bare);
    }

    [Fact]
    public async Task Helpers_InALargePackage_AreKnownByFactsThatNobodyAskedFor()
    {
        Tier.FullOnly();
        string stamps = feed.MakeProject("Stamps", "Dike", "");
        await File.WriteAllTextAsync(Path.Combine(stamps, "Clock.cs"), $"namespace Stamps; public static class Clock {{ public static int Now => System.Environment.TickCount; {ManyMethods} }} [Dike.StateMachine] public partial class Watch;", TestContext.Current.CancellationToken);
        await feed.DotnetAsync(stamps, 0, "build", "-c", "Release");
        await feed.DotnetAsync(stamps, 0, "pack", "-o", "packed", "-p:NoWarn=NU5104");
        await feed.DotnetAsync(stamps, 0, "build", "--no-restore", "-o", "built", "-p:GeneratePackageOnBuild=true", "-p:NoWarn=NU5104");
        Assert.Contains("M:Stamps.Clock.get_Now", await File.ReadAllTextAsync(Path.Combine(stamps, "built", "Stamps.dll"), TestContext.Current.CancellationToken), StringComparison.Ordinal);
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(stamps, "packed", "Stamps.1.0.0.nupkg"), Path.Combine(stamps, "packed"), TestContext.Current.CancellationToken);
        string sale = feed.MakeProject("Sale", "Dike", """<ItemGroup><Reference Include="../Stamps/packed/lib/net10.0/Stamps.dll" /></ItemGroup>""");
        await File.WriteAllTextAsync(
            Path.Combine(sale, "Lot.cs"), "namespace Sale; [Dike.StateMachine] internal sealed partial class Lot { [Dike.Command] public int Bid() => Stamps.Clock.Now; }", TestContext.Current.CancellationToken);

        Assert.Contains("Bid → Clock.Now → Environment.TickCount", await feed.DotnetAsync(sale, 1, Build), StringComparison.Ordinal);
    }

    /// <summary>Facts do not say that the delegate is kept for the reply.</summary>
    [Fact]
    public async Task Helpers_InAPackageThatCarriesItsSources_AreReadAsTheOwn()
    {
        Tier.FullOnly();
        string later = feed.MakeProject("Later", "Dike", "<PropertyGroup><DebugType>embedded</DebugType><EmbedAllSources>true</EmbedAllSources></PropertyGroup>");
        await File.WriteAllTextAsync(
            Path.Combine(later, "Replies.cs"), "namespace Later; public static class Replies { public static Dike.Reply After(Action act) => Dike.Reply.Done.Then(_ => act()); }", TestContext.Current.CancellationToken);
        await feed.DotnetAsync(later, 0, "pack", "-o", "packed", "-p:NoWarn=NU5104");
        string tally = feed.MakeProject("Tally", "Dike", """<ItemGroup><Reference Include="lib/net10.0/Later.dll" /></ItemGroup>""");
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(later, "packed", "Later.1.0.0.nupkg"), tally, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(tally, "Sum.cs"),
            "namespace Tally; [Dike.StateMachine] internal sealed partial class Sum { private int _n; [Dike.Command] public Dike.Reply Add() => Later.Replies.After(() => _n++); }",
            TestContext.Current.CancellationToken);

        string said = await feed.DotnetAsync(tally, 1, Build);

        Assert.Contains("error DIKE0050", said, StringComparison.Ordinal);
        Assert.Contains(" 1 Error(s)", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task DotnetFormat_MarksWhatCouldBeProven_AndBringsTheContextToHelpers()
    {
        Tier.FullOnly();
        string project = feed.MakeProject("Heap", "Dike", "");
        string file = Path.Combine(project, "Blobs.cs");
        await File.WriteAllTextAsync(
            file,
            "namespace Heap; [Dike.StateMachine] internal sealed partial class Blobs { private readonly List<byte[]> _all = []; [Dike.Command] public void Put(byte[] one) => _all.Add(one); }",
            TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(project, "Stamps.cs"),
            "namespace Heap; [Dike.StateMachine] internal sealed partial class Stamps { private Guid _id; private DateTime _at; [Dike.Command] public void Set() => (_id, _at) = (Rules.Id(), Rules.Now()); } "
            + "internal static class Rules { public static Guid Id() => Guid.NewGuid(); public static DateTime Now() => DateTime.UtcNow; }",
            TestContext.Current.CancellationToken);

        await feed.DotnetAsync(project, 0, "format", "analyzers", "--diagnostics", "DIKE0064", "DIKE0001", "DIKE0003", "--severity", "info");

        Assert.Contains("[Dike.Command(Proven = true)]", await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken), StringComparison.Ordinal);
        await feed.DotnetAsync(project, 0, Build);
    }

    [SlowFact]
    public async Task RecordContracts_RecordsNoChangeOfBehaviourOrBreakUnasked_AndDotnetFormatRecordsNothing()
    {
        const string Source = "namespace Bank; [Dike.StateMachine] internal sealed partial class Account { private long _sum; [Dike.Command] public void Add(long n) => _sum += n; }";
        string project = feed.MakeProject("Bank", "Dike", "");
        (string file, string record) = (Path.Combine(project, "Account.cs"), Path.Combine(project, "DikeContracts.Unshipped.txt"));
        await File.WriteAllTextAsync(file, Source, TestContext.Current.CancellationToken);
        await feed.DotnetAsync(project, 0, "build", "-t:RecordContracts");
        string recorded = await File.ReadAllTextAsync(record, TestContext.Current.CancellationToken);
        Assert.Matches(@"Account command Add \| \w{8} \| \(n: Int64\) \| void \| \w{8}\n", recorded);
        if (!Tier.IsFull)
        {
            return;
        }

        await File.WriteAllTextAsync(file, Source.Replace("+=", "-=", StringComparison.Ordinal), TestContext.Current.CancellationToken);
        Assert.Matches(
            "(?s)these edits may change what a command does.*the body of command Add has changed",
            await feed.DotnetAsync(project, 1, "build", "-t:RecordContracts", "--no-restore"));

        await File.WriteAllTextAsync(file, Source.Replace("long n", "int n", StringComparison.Ordinal), TestContext.Current.CancellationToken);
        await feed.DotnetAsync(project, 0, "format", "analyzers", "--no-restore", "--diagnostics", "DIKE0021");
        Assert.Contains("error DIKE0021", await feed.DotnetAsync(project, 1, "build", "-t:RecordContracts", "--no-restore"), StringComparison.Ordinal);
        Assert.Equal(recorded, await File.ReadAllTextAsync(record, TestContext.Current.CancellationToken));

        await feed.DotnetAsync(project, 0, "build", "-t:RecordContracts", "--no-restore", "-p:RecordBreaks=true");
        Assert.Contains("(n: Int32)", await File.ReadAllTextAsync(record, TestContext.Current.CancellationToken), StringComparison.Ordinal);

        Array.ForEach([file, .. Directory.GetFiles(project, "DikeContracts.*")], File.Delete);
        string said = await feed.DotnetAsync(project, 0, "build", "-t:RecordContracts", "--no-restore");
        Assert.Contains("this project has no valid state machine", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PrivateState_InAnotherProject_IsWrittenUnlessItsCodeIsHiddenAndInItsReferenceAssemblySuspected()
    {
        Tier.FullOnly();
        string types = feed.MakeProject("Types", "Dike", "");
        string till = feed.MakeProject("Till", "Dike", """<ItemGroup><ProjectReference Include="../Types/Types.csproj" /></ItemGroup>""");
        await File.WriteAllTextAsync(
            Path.Combine(types, "Money.cs"), "namespace Types; public class Money { private long _cents; public int Currency { get; set; } public long Add(long n) => _cents += n; }", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(till, "Owner's (50%), drawer.cs"), "namespace Till; [Dike.StateMachine] internal sealed partial class Drawer { public Types.Money Held { get; } = new(); }", TestContext.Current.CancellationToken);

        await File.WriteAllTextAsync(Path.Combine(till, "Other.cs"), "", TestContext.Current.CancellationToken);
        await feed.DotnetAsync(till, 0, [.. Build, "-p:EmitCompilerGeneratedFiles=true"]);

        // The next build searches this file alone, and must not forget the machine.
        await File.WriteAllTextAsync(Path.Combine(till, "Other.cs"), "\n", TestContext.Current.CancellationToken);
        string generated = Assert.Single(Directory.GetFiles(till, "Till.Drawer.*.g.cs", SearchOption.AllDirectories));
        Assert.Contains("member {Types.Money}._cents", await File.ReadAllTextAsync(generated, TestContext.Current.CancellationToken), StringComparison.Ordinal);
        Assert.Contains("what it keeps in _cents", await feed.DotnetAsync(till, 1, [.. Build, "-p:DikeFacts=false"]), StringComparison.Ordinal);
        Assert.Contains("error DIKE0019", await feed.DotnetAsync(till, 1, [.. Build, "-p:CompileUsingReferenceAssemblies=true"]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dike_WithoutTheGenerator_SaysSoAndNothingElse()
    {
        Tier.FullOnly();
        const string Removed = """<Target Name="Remove" BeforeTargets="BeforeCompile"><ItemGroup><Analyzer Remove="@(Analyzer)" /></ItemGroup></Target>""";

        string said = await feed.DotnetAsync(feed.MakeProject("Bare", "Dike", Removed, "Shelf.cs"), 1, Build);

        Assert.Contains("error DIKE0000: Dike's source generator is not among the analyzers", said, StringComparison.Ordinal);
        Assert.Contains(" 1 Error(s)", said, StringComparison.Ordinal);
    }
}

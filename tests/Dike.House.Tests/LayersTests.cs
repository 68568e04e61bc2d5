using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.House.Tests;

/// <summary>The top-level folders of a project, and those of Admin and Groups, depend one way: each uses only those listed before it.</summary>
public sealed class LayersTests
{
    [Theory]
    [InlineData(
        "src/Dike",
        "Model Errors Legacy Compatibility Migration Contracts Wire Security Transport Workflows Settings Json Divergence Client Uniqueness "
        + "Admin Hosting")]
    [InlineData("src/Dike/Admin", "Outboxes Inspection Backup Transactions Erasure Import")]
    [InlineData(
        "src/Dike.Node",
        "Model Platform Diagnostics Packed Stored Replicated Groups Liveness Wire Persistence Uniqueness DataProtection Backups Options "
        + "Identity Directory Planning Shards Replies Security Network Founding Recovery Legacy Runtime Hosting")]
    [InlineData(
        "src/Dike.Node/Groups",
        "Messages Disk Divergence Poison Model Members Log Watches Calls Versions Copies Leader Snapshots Deploys Outbox Timers Events "
        + "Unique Transactions Core")]
    [InlineData(
        "src/Dike.Node/Shards",
        "Heap Handlers Links Inputs Replicas Setup Journal Peers Memory Poison Divergence Deploys Backup Outputs Opening Status Scaling Loop")]
    [InlineData(
        "src/Dike.Node/Replicated",
        "Entries Results Formats Timers Outbox Events Erasure Seals Indexes Legacy Machines UndoPoints Disk States Sessions Outputs Transactions "
        + "SystemCommands Migration Revisions Progress Divergence Tables Rules Records Backup Expiry Lookups Handlers Rollback Runners Queries "
        + "Changes Snapshots Splits Log")]
    [InlineData("src/Dike.Sql", "Engine Columns Tables Statements Output Tool")]
    public void Folders_UseOnlyLowerOnes(string project, string order)
    {
        SourceFile[] files = [.. Repository.SourcesBelow(project)];

        Assert.Equal(order.Split(' ').Order(), files.Select(file => FolderOf(file, project)).Distinct().Order());
        Verdict.NoViolations(UpwardUses(project, files, order.Split(' ')));
    }

    [Fact]
    public void UpwardUses_ReportsATypeButNotAMemberOfTheSameName()
    {
        SourceFile[] files =
        [
            SourceFile.Parse("src/P/Low/A.cs", "class A { int Top; int Read() => Top; }"),
            SourceFile.Parse("src/P/Low/B.cs", "class B { int Read() => Top.Value; }"),
            SourceFile.Parse("src/P/High/Top.cs", "class Top : A { public static int Value; }"),
        ];

        Assert.StartsWith("src/P/Low/B.cs:1:", Assert.Single(UpwardUses("src/P", files, ["Low", "High"])), StringComparison.Ordinal);
    }

    private static string FolderOf(SourceFile file, string root) => file.Path[(root.Length + 1)..].Split('/')[0];

    private static IEnumerable<string> UpwardUses(string root, SourceFile[] files, string[] order)
    {
        var layers = files.ToDictionary(file => file.Unit.SyntaxTree, file => Array.IndexOf(order, FolderOf(file, root)));
        var compilation = CSharpCompilation.Create("Layers", layers.Keys, [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)]);
        ILookup<string, ISymbol> types = compilation.GetSymbolsWithName(_ => true, SymbolFilter.Type).ToLookup(type => type.Name);
        return from file in files
               let model = compilation.GetSemanticModel(file.Unit.SyntaxTree)
               from name in file.Unit.DescendantNodes().OfType<SimpleNameSyntax>()
               from type in types[name.Identifier.ValueText]
               let layer = layers[type.Locations[0].SourceTree!]
               where layer > layers[name.SyntaxTree]
               where SymbolEqualityComparer.Default.Equals(model.GetSymbolInfo(name).Symbol?.OriginalDefinition, type)
               select file.At(name, $"{FolderOf(file, root)} uses {name} of the higher folder {order[layer]}.");
    }
}

using System.Runtime.CompilerServices;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators;

/// <summary>
/// Finds the extension methods that a generated watch or <c>Keys</c> would hide, or that a feed's accessor would make ambiguous,
/// as <c>Receiver.Method</c>. It runs after every keystroke, so it binds nothing.
/// </summary>
internal static class TakenMethods
{
    private const string OfClient = "IDikeClient.";
    private const string Keys = "Keys";

    private static readonly ConditionalWeakTable<SyntaxTree, string[]> Files = new();

    public static EquatableArray<string> In(Compilation compilation) => new(compilation.SyntaxTrees.SelectMany(file => Files.GetValue(file, Read)));

    public static string[] By(MachineModel machine) => MayClash(machine.ClientName) ? [OfClient + machine.ClientName] : [];

    public static MachineModel Apply(MachineModel machine, EquatableArray<string> taken) => taken.Count == 0 ? machine : machine with
    {
        HasFeed = machine.HasFeed && !taken.Contains(OfClient + machine.ClientName + ClientNames.FeedSuffix),
        IsKeysTaken = taken.Contains($"I{machine.ClientName}Partitions.{Keys}") || taken.Contains($"IKeyListing.{Keys}"),
        Handlers = new(machine.Handlers.Select(one => one with { IsWatchTaken = taken.Contains($"I{machine.ClientName}.Watch{one.ClientMethod}") })),
    };

    private static bool MayClash(string name) =>
        name.StartsWith("Watch", StringComparison.Ordinal) || name.EndsWith(ClientNames.FeedSuffix, StringComparison.Ordinal);

    private static string[] Read(SyntaxTree file) =>
    [
        .. from method in file.GetRoot().DescendantNodes(MayHoldExtensions).OfType<MethodDeclarationSyntax>()
           let receiver = (method.Parent as ExtensionBlockDeclarationSyntax)?.ParameterList?.Parameters.FirstOrDefault()
               ?? method.ParameterList.Parameters.FirstOrDefault(parameter => parameter.Modifiers.Any(SyntaxKind.ThisKeyword))
           where receiver?.Type is not null && (method.Identifier.ValueText == Keys || MayClash(method.Identifier.ValueText))
           select $"{receiver.Type!.ToString().TrimEnd('?').Split('.', ':').Last()}.{method.Identifier.ValueText}",
    ];

    private static bool MayHoldExtensions(SyntaxNode node) =>
        node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or ExtensionBlockDeclarationSyntax
        || (node is ClassDeclarationSyntax type && type.Modifiers.Any(SyntaxKind.StaticKeyword));
}

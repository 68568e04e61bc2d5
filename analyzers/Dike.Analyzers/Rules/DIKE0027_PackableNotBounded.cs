using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>MemoryPack believes how deep its input is nested. Arguments are the one input that a stranger chooses.</summary>
internal static class DIKE0027_PackableNotBounded
{
    public const string Id = "DIKE0027";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "MemoryPack does not bound the depth of an argument",
        "'{0}' contains itself, and MemoryPack reads that to any depth, so one call can end every node of the group; take [MemoryPackable] off '{1}' and what it is made of",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Generated codecs check every length and depth. A [MemoryPackable] type is read by MemoryPack's own code, which checks lengths, but not the depth of a type that contains itself.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine)
    {
        foreach (TypePart part in TypePart.OfArguments(machine).Where(part => part.Shape.Form == TypeForm.Packable))
        {
            if (Find(part.Shape.Type, part.Path, new(SymbolEqualityComparer.Default), depth: 0) is { } path)
            {
                yield return Diagnostic.Create(Descriptor, part.Location, path, part.Shape.Type.Name);
            }
        }
    }

    /// <summary>Depth first; <paramref name="isOpen"/> says of each type that was met whether the search is still inside it.</summary>
    private static string? Find(ITypeSymbol type, string path, Dictionary<ITypeSymbol, bool> isOpen, int depth)
    {
        if (depth > TypeClassifier.MaxTypeDepth || (isOpen.TryGetValue(type, out bool isInside) && isInside))
        {
            return path;
        }

        // A struct without references is copied as it is.
        if (type.IsUnmanagedType || isOpen.ContainsKey(type) || isOpen.Count >= PackableParts.MostTypes)
        {
            return null;
        }

        isOpen[type] = true;
        string? found = PackableParts.Of(type).Select(part => Find(part.Type, path + part.Step, isOpen, depth + 1)).FirstOrDefault(inner => inner is not null);
        isOpen[type] = false;
        return found;
    }
}

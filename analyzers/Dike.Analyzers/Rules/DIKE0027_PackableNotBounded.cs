using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>MemoryPack believes how deep its input is nested, and how much of a version-tolerant type it is to skip. Arguments are the one input that a stranger chooses.</summary>
internal static class DIKE0027_PackableNotBounded
{
    public const string Id = "DIKE0027";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "MemoryPack does not bound what it reads of an argument",
        "'{0}' {1}, and MemoryPack reads that without a bound, so forged bytes can end the node; where callers are not trusted, take [MemoryPackable] off '{2}'",
        RuleCategory.Shape,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "Generated codecs check every length and depth. A [MemoryPackable] type is read by MemoryPack's own code, which checks neither the depth of a type that contains itself nor what a version-tolerant one skips.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine)
    {
        foreach (TypePart part in TypePart.OfArguments(machine).Where(part => part.Shape.Form == TypeForm.Packable))
        {
            if (Find(part.Shape.Type, part.Path, new(SymbolEqualityComparer.Default), depth: 0) is var (path, fault))
            {
                yield return Diagnostic.Create(Descriptor, part.Location, path, fault, part.Shape.Type.Name);
            }
        }
    }

    /// <summary>Depth first; <paramref name="isOpen"/> says of each type that was met whether the search is still inside it.</summary>
    private static (string Path, string Fault)? Find(ITypeSymbol type, string path, Dictionary<ITypeSymbol, bool> isOpen, int depth)
    {
        if (depth > TypeClassifier.MaxTypeDepth || (isOpen.TryGetValue(type, out bool isInside) && isInside))
        {
            return (path, "contains itself");
        }

        // A struct without references is copied as it is.
        if (type.IsUnmanagedType || isOpen.ContainsKey(type) || isOpen.Count >= PackableParts.MostTypes)
        {
            return null;
        }

        if (PackableShapes.IsVersionTolerant(type))
        {
            return (path, "is version-tolerant");
        }

        isOpen[type] = true;
        (string, string)? found = PackableParts.Of(type).Select(part => Find(part.Type, path + part.Step, isOpen, depth + 1)).FirstOrDefault(fault => fault is not null);
        isOpen[type] = false;
        return found;
    }
}

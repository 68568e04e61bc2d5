using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0079_EntryIsShared
{
    public const string Id = "DIKE0079";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Second reference to an entry of a state collection",
        "The entries of '{0}' are replaced with copies, so {1}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A reference to a mutable entry is valid only until the constructor, OnRestored or the command ends.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static IEnumerable<Diagnostic> Check(MachineShape machine, MemberUses uses, DeterminismEngine engine)
    {
        var stored = new StoredReferences(engine);
        return
            from member in machine.Problem == MachineProblem.None ? machine.State : []
            where StateCollectionRules.Is(member.Field.Type) && StateCollectionRules.FindProblem(member.Field, machine) is null
            let copied = machine.Types.Reach(member.Field.Type.Parts()).Select(part => part.Type)
                .Where(type => !StateCollectionRules.IsImmutable(type, machine.Types)).ToArray()
            where copied.Length > 0
            let collection = member.Field.Declared
            from holder in HoldersOf(collection, new(collection, copied, stored), machine.Type, uses, engine).Distinct(SymbolEqualityComparer.Default)
            select Diagnostic.Create(Descriptor, MachineLocation.Of(machine, holder), member.Name, Describe(holder, collection));
    }

    private static IEnumerable<ISymbol> HoldersOf(
        ISymbol collection, EntryReferences references, INamedTypeSymbol machine, MemberUses uses, DeterminismEngine engine)
    {
        ISymbol[] constructors = [.. MachineLevels.Of(machine).SelectMany(level => level.InstanceConstructors).Where(one => one.Parameters.IsEmpty)];
        IEnumerable<ISymbol> restoring = MachineLevels.OnRestoredOf(machine) is { } method ? [method] : [];
        IEnumerable<ISymbol> handlers = MachineLevels.MembersOf(machine).Where(engine.Types.IsHandler);
        bool isRepeated = constructors.Append(collection).Any(code => engine.Reads(code) && references.IsRepeatedBy(code.Definition(), engine));

        // A stored member that shares an entry fails the command, and is DIKE0062 in OnRestored.
        return references.HoldersAfter(constructors)
            .Concat(references.HoldersAfter(restoring).Where(holder => holder.IsTransient()))
            .Concat(references.HoldersAfter(handlers).Where(holder => holder.IsTransient() && !IsBuffer(holder, uses)))
            .Concat(isRepeated ? [collection] : []);
    }

    /// <summary>Whether each command that uses the member also resets it. A test for null marks a cache.</summary>
    private static bool IsBuffer(ISymbol member, MemberUses uses) => uses.InEachCommand().Append(uses.InQueries())
        .Select(handler => handler?[member.OriginalDefinition].ToArray() ?? [])
        .All(all => all.Length == 0 || (all.Any(Resets) && !all.Any(use => use.IsTestedForNull())));

    private static bool Resets(IOperation use) =>
        use.IsOverwritten() || use.Parent.Symbol()?.Name is "Clear" or "Reset" or "Dequeue" or "TryDequeue" or "Pop" or "TryPop";

    private static string Describe(ISymbol holder, ISymbol collection) => holder.IsTransient()
        ? $"the transient '{holder.Name}' refers to stale objects; keep keys there, and look the entry up on each use"
        : $"the object that a new machine also has in {(holder.IsSame(collection) ? "another entry" : $"'{holder.Name}'")} is split in two; "
            + "store it once and refer to it by its key, or create one for each place";
}

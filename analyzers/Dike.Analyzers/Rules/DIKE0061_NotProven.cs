using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Proofs;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>
/// Proves the commands that are marked as proven. The generator only passes the marks on: it would have to bind all their code a second time, which an analyzer finds bound.
/// Nodes rely on them, so no setting makes this less than an error; only with the tag of the compiler's own diagnostics does <c>[SuppressMessage]</c> leave it alone.
/// </summary>
internal static class DIKE0061_NotProven
{
    public const string Id = "DIKE0061";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Command is marked as proven and is not",
        "'{0}' is marked as proven, but the proof ends at {1}: {2}. Change that, or take the mark away.",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A node does not check the state behind a command with Proven = true, so the compiler must be able to prove that it leaves one that a restore would make again.",
        helpLinkUri: RuleCategory.HelpLink(Id),
        WellKnownDiagnosticTags.NotConfigurable,
        WellKnownDiagnosticTags.Compiler);

    /// <summary>The marked commands of a machine that are reported in one of its files.</summary>
    public static Diagnostic[] Check(INamedTypeSymbol machine, SyntaxTree file, DeterminismEngine engine)
    {
        try
        {
            return [.. Prove(machine, file, engine)];
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // The compiler would only warn of it, and nodes would rely on marks that nobody has proven.
            return [Diagnostic.Create(Descriptor, machine.Locations.First(part => part.SourceTree == file), machine.Name, "a bug of Dike", failure)];
        }
    }

    public static IEnumerable<IMethodSymbol> MarkedIn(INamedTypeSymbol machine) =>
        MachineLevels.MembersOf(machine).OfType<IMethodSymbol>().Where(method => method.GetAttributes().Any(HandlerShape.SaysProven));

    private static IEnumerable<Diagnostic> Prove(INamedTypeSymbol machine, SyntaxTree file, DeterminismEngine engine)
    {
        bool IsHere(IMethodSymbol command) => ReportedAt(Implementations.Running(command, machine)!, machine).Locations[0].SourceTree == file;
        if (!MarkedIn(machine).Any(IsHere))
        {
            return [];
        }

        MachineShape shape = MachineShape.Of(machine, engine.Types.MachineAttribute(machine)!, engine.Compilation);
        CommandProof[] proofs = [.. CommandProofs.Of(shape, handler => handler.IsProven && IsHere(handler.Method), engine)];
        IEnumerable<Diagnostic> untried =
            from handler in shape.Handlers
            where handler.IsProven && IsHere(handler.Method) && !proofs.Any(proof => proof.Handler.Tag == handler.Tag) && IsPassedOn(handler, machine)
            select Say(Implementations.Running(handler.Method, machine)!, new Finding(Fault.Unknown, Verdict.Error, Flaws.Unlike, []), machine);
        return proofs.Where(proof => proof.Flaw is not null).Select(proof => Say(proof.Method, proof.Flaw!, machine)).Concat(untried);
    }

    /// <summary>Whether the generated part tells nodes of the mark. The generator does not see what other generators write, so it may serve a machine that is faulty here.</summary>
    private static bool IsPassedOn(HandlerShape handler, INamedTypeSymbol machine) => machine.GetMembers().OfType<IPropertySymbol>()
        .Where(property => property.ExplicitInterfaceImplementations.Any(role => role.Name == "ProvenCommands"))
        .SelectMany(property => property.DeclaringSyntaxReferences.SelectMany(declared => declared.GetSyntax().DescendantTokens())).Any(token => handler.Tag.Equals(token.Value));

    /// <summary>A command of a base class is reported at the machine, for it may be proven in another one.</summary>
    private static ISymbol ReportedAt(IMethodSymbol command, INamedTypeSymbol machine) => command.ContainingType.IsSame(machine) ? command.Definition() : machine;

    private static Diagnostic Say(IMethodSymbol command, Finding flaw, INamedTypeSymbol machine)
    {
        Location[] places = [.. flaw.Steps.Select(step => step.Site?.GetLocation()).OfType<Location>()];
        ISymbol own = ReportedAt(command, machine);
        bool isInBody = places.Length > 0 && own is IMethodSymbol && own.DeclaringSyntaxReferences.Any(body => body.SyntaxTree == places[0].SourceTree && body.Span.Contains(places[0].SourceSpan));
        return Diagnostic.Create(
            Descriptor, isInBody ? places[0] : own.Locations[0], places.Skip(isInBody ? 1 : 0), command.Name, new PathWording(machine).PathOf(flaw.Steps.Prepend(new Step(command, null))), flaw.Advice);
    }
}

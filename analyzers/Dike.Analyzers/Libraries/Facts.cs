using System.Globalization;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Libraries;

/// <summary>
/// What a member does, with all that it calls, as text that its assembly carries: the worst finding of each rule, which of its arguments it changes,
/// and what it asks of its type arguments. Read back it is a summary like any other. A line for each member: its id, then its facts, with tabs
/// between them. A member without a line was not checked.
/// </summary>
internal static class Facts
{
    /// <summary>What is said of a member of which not all could be followed.</summary>
    public const string Gap = "it is too large, or calls what another generator writes; mark it [Deterministic] if it is";

    private const char Cell = '¦';

    /// <summary>In the place of a rule or an effect: the result has the order of a hash collection, which is a fault only for some callers.</summary>
    private const string Returned = "Returned";

    /// <summary>Likewise: one of the <see cref="HeirCalls"/>, a <see cref="SharedResult"/>, and <see cref="MemberSummary.NamesUsed"/>.</summary>
    private const string Calls = "Calls", Gives = "Gives", Uses = "Uses";

    /// <summary>A fact by itself. Those behind it are of overrides of the member.</summary>
    private const string Overrides = "Overrides";

    private static readonly PathWording Wording = new(null);

    /// <summary>The facts that an assembly carries, by the ids of its members.</summary>
    public static ILookup<string, string> Of(IAssemblySymbol assembly) => (
        from attribute in assembly.GetAttributes()
        where HoldsFacts(attribute)
        from line in (attribute.ConstructorArguments.Last().Value as string ?? "").Split('\n')
        select line.Split(['\t'], 2)).ToLookup(parts => parts[0], parts => parts.ElementAtOrDefault(1) ?? "");

    public static bool AreIn(IAssemblySymbol assembly) => assembly.GetAttributes().Any(HoldsFacts);

    public static string Write(DeterminismEngine engine, ISymbol member)
    {
        var call = new CallEdge(member, null) { Dispatch = member is IMethodSymbol && member.CanBeOverridden() ? Dispatch.Virtual : Dispatch.Direct };
        Link[] bodies = [.. engine.Implementations.Resolve(call, Callee.Of(member))];
        if (!HeirCalls.AreMadeBy(member) || member.IsAbstract)
        {
            return string.Join("\t", bodies.SelectMany(body => Of(engine, body, owner: null)).Distinct());
        }

        string[] others = [.. bodies.Where(body => !body.Target.Member.IsSame(member.Definition())).SelectMany(body => Of(engine, body, owner: null))];
        return string.Join("\t", Of(engine, new Link(call, Callee.Of(member), IsDoubtful: false), member.ContainingType).Concat(others.Length == 0 ? [] : others.Prepend(Overrides)).Distinct());
    }

    public static MemberSummary Read(string facts, ISymbol member, Compilation compilation)
    {
        var summary = new MemberSummary();
        foreach (string fact in facts.Split(['\t'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (fact == Overrides)
            {
                summary.OwnBody = Read(string.Join("\t", facts.Split('\t').TakeWhile(own => own != Overrides)), member, compilation);
            }
            else if (fact.Split(Cell) is not { Length: 5 } cells || !Enum.TryParse(cells[1], out Verdict verdict) || !(TryAdd(summary, member, cells, verdict) || TryAddOther(summary, member, cells, compilation)))
            {
                summary.Findings.Add(new Finding(Fault.Unknown, Verdict.Info, $"{member.ContainingAssembly.Name} says '{fact}' of it; build both with the same version of Dike", []));
            }
        }

        return summary;
    }

    private static bool HoldsFacts(AttributeData attribute) =>
        attribute.AttributeClass.Is("System.Reflection.AssemblyMetadataAttribute") && attribute.ConstructorArguments.FirstOrDefault().Value is KnownNames.Facts;

    private static bool TryAddOther(MemberSummary summary, ISymbol member, string[] cells, Compilation compilation)
    {
        switch (cells[0])
        {
            case Calls when HeirCalls.Read(cells[4], cells[2], member, compilation) is { } call:
                summary.Edges.Add(call);
                return true;
            case Gives when int.TryParse(cells[2], NumberStyles.Integer, CultureInfo.InvariantCulture, out int ordinal):
                summary.Results.Add(new SharedResult(cells[3], ordinal, cells[4]));
                return true;
            case Uses:
                summary.NamesUsed.AddRange(cells[4].Split(' '));
                return true;
            default:
                return false;
        }
    }

    /// <summary>The cells: what, verdict, to which parameter or type parameter or under which premise, path, advice or format.</summary>
    private static bool TryAdd(MemberSummary summary, ISymbol member, string[] cells, Verdict verdict)
    {
        var step = new Step(null, null, cells[3]);
        if (Enum.TryParse(cells[0], out EffectKind kind)
            && int.TryParse(cells[2], NumberStyles.Integer, CultureInfo.InvariantCulture, out int ordinal))
        {
            summary.Effects.Add(new Effect(kind, Alias.Of((member as IMethodSymbol)?.Parameters.ElementAtOrDefault(ordinal)), step));
        }
        else if (cells[0] == Returned)
        {
            summary.Findings.Add(new Finding(Fault.Order, verdict, cells[4], [step]) { IsInResult = true });
        }
        else if (Enum.TryParse(cells[0], out Fault fault) && Enum.IsDefined(typeof(Fault), fault))
        {
            summary.Findings.Add(new Finding(fault, verdict, cells[4], [step]) { Premise = Premise.Parse(cells[2]) });
        }
        else if (Enum.TryParse(cells[0], out Behaviour behaviour) && behaviour != Behaviour.Call)
        {
            summary.TypeUses.AddRange(member.TypeArguments().Where(pair => pair.Parameter.Name == cells[2]).Select(pair => new TypeUse(behaviour, pair.Parameter, step) { Format = cells[4] }));
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <param name="engine">The engine.</param>
    /// <param name="body">The member's own, or that of an override.</param>
    /// <param name="owner">The abstract class whose <see cref="HeirCalls"/> are named instead of followed; null for none.</param>
    private static IEnumerable<string> Of(DeterminismEngine engine, Link body, INamedTypeSymbol? owner)
    {
        if (engine.Catalogue.Find(body.Target.Member) is { Verdict: not Verdict.Allowed } declared)
        {
            return [Line(Fault.Declared, "", new Finding(declared, new Step(body.Target.Member, null)))];
        }

        Func<Link, bool> isFollowed = link => owner is null || !HeirCalls.Is(link.Edge, owner);
        var reached = new Exploration(engine, body.Target, CheckOptions.Defaults, link => !link.IsJudged && isFollowed(link));
        var search = new EffectSearch(engine, CheckOptions.Defaults);
        (IMethodSymbol Target, string Receiver)[] calls = owner is null ? [] : [.. HeirCalls.In(reached, owner)];
        IEnumerable<string> findings =
            from finding in engine.Catalogue.Find(body.Target.Member) is null && !IsReportedAtHome(body.Target.Member, engine.Types) ? FindingsOf(engine, reached, search, isFollowed) : []
            where !(finding.Fault == Fault.Unknown
                && calls.Any(call => call.Target.IsSame(finding.Steps.LastOrDefault()?.Member?.OriginalDefinition)))
            orderby finding.Verdict
            group finding by (finding.Fault, finding.Premise, finding.IsInResult) into ofRule
            select Line(ofRule.Key.Fault, ofRule.Key.Premise?.ToString() ?? "", body.IsDoubtful ? ofRule.First().AtMost(Verdict.Warning) : ofRule.First());
        ILookup<int, ReachedEffect> done = (
            from parameter in ((body.Target.Member as IMethodSymbol)?.Parameters ?? []).Prepend<IParameterSymbol?>(null)
            where parameter is null ? !body.Target.Member.IsStatic : parameter.RefKind != RefKind.None || !Mutability.IsPlain(parameter.Type)
            from effect in search.Of(reached.Visits[0].Visit, parameter, (visit, edge, ordinal) => owner is null || !HeirCalls.HandsOn(edge, visit, owner, ordinal))
            select (Ordinal: parameter?.Ordinal ?? Alias.Receiver, Effect: effect)).ToLookup(pair => pair.Ordinal, pair => pair.Effect);
        IEnumerable<string> effects =
            from given in done
            from effect in given.Where(IsOfCaller).Take(1)
            select Line(effect.Effect.Kind, given.Key.ToString(CultureInfo.InvariantCulture), effect.As(default, default, ""));
        IEnumerable<string> uses =
            from pair in reached.Visits
            from use in pair.Node.OpenUses.Where(use => !use.HasCulture)
            select Line(use.Behaviour, use.Type.Name, pair.Visit.Lead(new Finding(default, default, use.Format, [use.Step])));
        IEnumerable<string> values = body.Target.Member is IMethodSymbol method && engine.Reads(method)
            && (body.Rivals.Length < 2 || body.Edge.Target.Definition().IsSame(method)) ? OfValues(method, engine) : [];
        string[] names = owner is null ? [] : [.. MemberUses.NamesIn(reached).Distinct()];
        return findings.Concat(effects).Concat(uses).Concat(calls.Select(call => Line(Calls, call.Receiver, call.Target.GetDocumentationCommentId()!)))
            .Concat(values).Concat(names.Length == 0 ? [] : [Line(Uses, "", string.Join(" ", names))]);
    }

    /// <summary>As in one project, values are followed only into the body that a call names, or the only one that it can run.</summary>
    private static IEnumerable<string> OfValues(IMethodSymbol method, DeterminismEngine engine) =>
        SharedResult.Of(method, engine).Select(result => Line(Gives, result.OrdinalAsText, result.Way, result.Exit));

    /// <summary>What a machine inherits has had its diagnostics in its own project, where they may have been suppressed.</summary>
    private static bool IsReportedAtHome(ISymbol member, KnownTypes types) => HeirCalls.AreMadeBy(member) && types.IsRoot(member) && types.IsPartOfMachine(member.ContainingType);

    /// <summary>What only one class of an argument leads to is told apart from the rest: the <c>SystemClock</c> of a library is no fault of who gives it a clock of their own.</summary>
    private static IEnumerable<Finding> FindingsOf(DeterminismEngine engine, Exploration reached, EffectSearch search, Func<Link, bool> isFollowed)
    {
        Callee root = reached.Visits[0].Visit.Callee;
        IEnumerable<Finding> gaps = reached.Visits.Where(pair => pair.Node.Summary.IsIncomplete || reached.Cut is not null).Take(1)
            .Select(pair => pair.Visit.Lead(new Finding(Fault.Unknown, Verdict.Info, Gap, [])));
        Exploration always = reached.Visits.Any(pair => pair.Node.Links.Any(IsChosen)) ? new(engine, root, CheckOptions.Defaults, link => !link.IsJudged && isFollowed(link) && !IsChosen(link)) : reached;
        IEnumerable<Finding> chosen =
            from pair in always.Visits
            from link in pair.Node.Links.Where(IsChosen)
            from finding in In(new Exploration(engine, link.Target, CheckOptions.Defaults, next => !next.IsJudged))
            select pair.Visit.Along(link).Lead(finding) with { Premise = finding.Premise is { Role: null } ? finding.Premise : Premise.Of(link, root.Member) };
        return In(always).Concat(gaps).Concat(chosen).Select(finding => finding.Premise is not { Role: { } role } premise || (premise.IsLeftTo(root.Member) && !HasOwn(role)) ? finding : finding with { Premise = null });

        // Wherever else than from a parameter it gets an object of that type, that may be the one which is asked.
        bool HasOwn(string role) => always.Visits.SelectMany(pair => engine.BodyOf(pair.Visit.Callee.Member)).SelectMany(code => code.DescendantsAndSelf())
            .Any(value => value.Type is { } type && Premise.NameOf(type) == role && !value.IsNull()
                && value.Unconverted() is not IParameterReferenceOperation { Parameter.ContainingSymbol: not IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } });

        bool IsChosen(Link link) => link is { IsJudged: false, Edge.IsReply: false } && isFollowed(link) && Premise.Of(link, root.Member) is not null;

        IEnumerable<Finding> In(Exploration part) => part.Findings.Concat(new StaticChanges(engine, CheckOptions.Defaults, search).In(part));
    }

    private static bool IsOfCaller(ReachedEffect reached) =>
        reached is { Visit.IsInReply: false, Effect.Kind: EffectKind.Write, IsTransient: false };

    private static string Line(string what, string whose, string text, string where = "") => $"{what}{Cell}{default(Verdict)}{Cell}{whose}{Cell}{where}{Cell}{text}";

    private static string Line(Enum what, string whose, Finding finding) =>
        $"{(finding.IsInResult ? Returned : what.ToString())}{Cell}{finding.Verdict}{Cell}{whose}{Cell}{Wording.PathOf(finding.Steps)}{Cell}{string.Join(" ", finding.Advice.Split('\t', '\n', Cell))}";
}

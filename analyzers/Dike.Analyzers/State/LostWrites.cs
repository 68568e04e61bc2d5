using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Finds the writes of a command, and the commands of a procedure, after which every path rejects or throws.</summary>
internal sealed class LostWrites(DeterminismEngine engine, Exploration reached)
{
    private const int MaxProcedurePaths = 10_000;

    private const string Advice = "to keep it, return a result that reports the failure, such as false or an enum; otherwise remove it";

    private Visit Start => reached.Visits[0].Visit;

    /// <summary>Each call of a helper counts, because one may lead to a success and another to a rejection.</summary>
    public IEnumerable<Finding> InCommand(EffectSearch search) =>
        from write in reached.Visits.Exists(pair => pair.Node.Summary is { Throws: true } or { Rejections.Count: > 0 })
            ? search.Of(Start, null, tellsCallsApart: true)
            : []
        where write is { Effect.Kind: EffectKind.Write, IsTransient: false, Visit.IsInReply: false }
        where IsLost(write.Visit, write.Effect.Operation, ResultOf(write.Effect.Operation))
        select write.As(Fault.LostWrite, Verdict.Error, Advice);

    public IEnumerable<Finding> InProcedure() =>
        from call in CallsBelow(Start).Take(MaxProcedurePaths)
        where call.Callee.Member is IMethodSymbol method && UseShape.Of(method) is { IsCommand: true } && IsLost(call, null, Ending.Unknown)
        select call.Lead(new Finding(Fault.LostWrite, Verdict.Error, Advice, []));

    /// <summary><c>Add</c>, <c>Remove</c> and their like have written only if they return true.</summary>
    private static object ResultOf(IOperation? write) =>
        write is IInvocationOperation { Type.SpecialType: SpecialType.System_Boolean, TargetMethod: var method }
        && (Mutators.Stores(method) || Mutators.TakesOut(method)) ? true : Ending.Unknown;

    private static bool IsRunning(Callee helper, Visit? visit) => visit is not null && (visit.Callee.Equals(helper) || IsRunning(helper, visit.From));

    private IEnumerable<Visit> CallsBelow(Visit visit) =>
        from link in engine.NodeOf(visit.Callee).Links
        let isUse = link.Target.Member is IMethodSymbol method && UseShape.Of(method) is not null
        where isUse || ((link.Target.Member.IsNestedFunction() || ProcedureShapes.IsHelper(link.Target.Member)) && !IsRunning(link.Target, visit))
        let call = visit.Along(link)
        from found in isUse ? [call] : CallsBelow(call).Prepend(call)
        select found;

    /// <param name="visit">A body on the way to the write.</param>
    /// <param name="step">The write, or the call that leads to it; null if the body cannot be read.</param>
    /// <param name="result">What has come of the step.</param>
    private bool IsLost(Visit visit, IOperation? step, object result)
    {
        HashSet<object> endings = step is null ? [Ending.Unknown] : Endings.After(step, result, engine);
        if (visit.From is null)
        {
            return Endings.AllFail(endings);
        }

        // Another command has its own diagnostic.
        bool isReported = engine.Types.IsCommand(visit.Callee.Member) && Endings.AllFail(endings);
        return !isReported && endings.Count > 0 && visit.Link!.Edge.Call is { } call && endings.All(ending => IsLost(visit.From, call, ending));
    }
}

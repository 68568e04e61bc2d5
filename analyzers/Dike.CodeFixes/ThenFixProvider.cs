using System.Collections.Immutable;
using System.Composition;
using System.Text;
using Dike.Analyzers;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Rules;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>
/// Moves a statement that only puts something out into <c>.Then</c> of the reply that follows it, with the values that it showed captured where it stood. A command that returns a plain
/// value or nothing gets to return a reply, which is the same on the wire. Statements in a branch or loop are gathered in a delegate, which the reply behind that gets.
/// </summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(ThenFixProvider)), Shared]
public sealed class ThenFixProvider() : EditingFixProvider("Move it into the reply delegate", DIKE0004_InputOutputInHandler.Id, DIKE0036_LoggingInHandler.Id)
{
    private protected override bool EditsCause => false;

    /// <summary>All later input and output of the command goes along, so that it keeps its order. Where some of it would have to stay, nothing is moved.</summary>
    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (edits.Model.GetOperation(node) is not { } output)
        {
            return false;
        }

        // The operations here are of the editor's own compilation, which a copy does not know.
        var engine = new DeterminismEngine(ProjectSources.WithoutCopy(edits.Model.Compilation));
        int end = output.Ancestors().OfType<ILoopOperation>().LastOrDefault()?.Syntax.SpanStart ?? node.FirstAncestorOrSelf<StatementSyntax>()?.Span.End ?? int.MaxValue;
        IEnumerable<SyntaxNode> later =
            from use in output.Root().Descendants()
            where use.Syntax.SpanStart >= end && use.Function() is null
                && use.Symbol() is { ContainingType: not null } member and not (ILocalSymbol or IParameterSymbol)
                && (engine.Catalogue.Find(member, use.Receiver()?.Type) is { } row
                    ? row is { Fault: Fault.IO or Fault.Log, Verdict: not Verdict.Allowed, Condition: Condition.Always }
                    : use is IInvocationOperation && !member.IsOfFramework() && Reach(member, engine).Findings.Any(found => found.Fault is Fault.IO or Fault.Log))
            select (use.Parent is IInvocationOperation call && call.Instance == use ? call : use).Syntax;
        SyntaxNode[] all = [node, .. later.Distinct()];
        var trial = new SourceEdits(edits.Model);
        return all.All(one => TryMove(one, trial, engine)) && all.All(one => TryMove(one, edits, engine));
    }

    private static bool TryMove(SyntaxNode node, SourceEdits edits, DeterminismEngine engine)
    {
        // A try or using around the statement would not go with it.
        if (edits.Model.GetOperation(node) is not { } output
            || (output.Parent as IInvocationOperation ?? output) is not IInvocationOperation { Parent: IExpressionStatementOperation, Syntax.Parent: { } statement } call
            || MayDoMore(call, engine)
            || call.Ancestors().Any(outer => outer is ITryOperation or IUsingOperation)
            || edits.Model.GetEnclosingSymbol(node.SpanStart) is not IMethodSymbol command
            || !SymbolNames.HasAttribute(command, KnownNames.CommandAttribute)
            || ValuesOf(call) is not { } values)
        {
            return false;
        }

        int end = 0;
        if (call.Ancestors().FirstOrDefault(outer => TryPrepareReply(call, outer, command, edits, out end)) is not { } whole)
        {
            return false;
        }

        var moved = new StringBuilder(call.Syntax.ToString());
        foreach ((SyntaxNode use, string local) in values.Select(value => (value.Use.Syntax, value.DeclareBefore(statement, edits))).OrderByDescending(pair => pair.Syntax.SpanStart))
        {
            moved.Remove(use.SpanStart - call.Syntax.SpanStart, use.Span.Length).Insert(use.SpanStart - call.Syntax.SpanStart, local);
        }

        string next = $"{edits.FreeName("reply", node)} => {moved}";
        if (whole != call.Parent)
        {
            Compilation project = edits.Model.Compilation;
            INamedTypeSymbol action = project.GetTypeByMetadataName(typeof(Action<>).FullName)!.Construct(project.GetTypeByMetadataName(KnownTypes.ReplyContextName)!);
            string outputs = edits.Declare(whole.Syntax, action.ToMinimalDisplayString(edits.Model, whole.Syntax.SpanStart), "outputs", "static _ => { }");
            edits.Replace(call.Syntax.Span, $"{outputs} += {next}");
            next = outputs;
        }

        edits.Insert(end, $".Then({next})", rank: whole.Syntax.SpanStart);
        return true;
    }

    /// <summary>Of code that is not read, only .NET and what the catalogue names are known to do nothing else.</summary>
    private static bool MayDoMore(IInvocationOperation call, DeterminismEngine engine) => engine.Reads(call.TargetMethod)
        ? MayDoMore(call.TargetMethod, engine)
        : !call.TargetMethod.IsOfFramework() && engine.Catalogue.Find(call.TargetMethod, call.Instance?.Type) is not { Fault: Fault.IO or Fault.Log };

    /// <summary>A helper of the project may do more than put out, unless it is static, is given nothing that it could change, and does not throw to keep the command from going on.</summary>
    private static bool MayDoMore(IMethodSymbol method, DeterminismEngine engine) => !(method is { IsStatic: true, MethodKind: MethodKind.Ordinary }
        && method.Parameters.All(given => given is { RefKind: RefKind.None, Type.TypeKind: not (TypeKind.Delegate or TypeKind.Interface), Type.SpecialType: not SpecialType.System_Object }
            && !Mutability.CanChange(given.Type) && given.Type.ContainingAssembly?.Name != nameof(Dike))
        && !Reach(method, engine).Visits.SelectMany(pair => engine.BodyOf(pair.Visit.Callee.Member)).SelectMany(body => body.Descendants())
            .Any(step => step is IThrowOperation || step.Symbol()?.Name.StartsWith("Throw", StringComparison.Ordinal) == true));

    private static Exploration Reach(ISymbol helper, DeterminismEngine engine) => new(engine, Callee.Of(helper), CheckOptions.Defaults, link => !link.IsJudged);

    /// <summary>What the statement reads that may be another by the time the delegate runs; null if it does more than read.</summary>
    private static CapturedValue[]? ValuesOf(IInvocationOperation call)
    {
        IOperation[] parts = [.. call.Descendants().Where(part => !part.Ancestors().Any(outer => outer is INameOfOperation))];
        CapturedValue?[] values = [.. parts.Where(part => part.IsThis() || MovesOn(part, call)).Select(part => CapturedValue.Of(part.IsThis() ? part.Parent! : part))];
        bool doesMore = parts.Any(part => part.Assignment() is not null || part.Symbol()?.Name is "NewGuid" or "Random" || part.Symbol() is ILocalSymbol { Type.IsRefLikeType: true } or ILocalSymbol { IsUsing: true }
            || (part is IInvocationOperation inner && (!inner.TargetMethod.IsOfFramework() || Mutators.ChangedBy(inner).Any())));
        return doesMore || values.Contains(null) ? null : [.. values.OfType<CapturedValue>()];
    }

    private static bool MovesOn(IOperation part, IOperation call) => part is ILocalReferenceOperation or IParameterReferenceOperation && !call.Declares(part.Symbol()!)
        && (Mutability.CanChange(part.Type) || part.Type?.Name == "IEnumerable" || call.Root().Descendants().Any(other => other.Symbol().IsSame(part.Symbol()) && other.Assignment() is not null));

    /// <summary>Whether a return or jump can come behind the call and leads out of the statement, or a throw in it, for which the output may be meant.</summary>
    private static bool MayLeave(IOperation exit, IOperation statement, IOperation call) => exit.Function() is null && exit switch
    {
        IBranchOperation jump when jump.Ancestors().TakeWhile(outer => outer != statement.Parent).Any(outer => statement.Contains(outer) && outer switch
        {
            ILoopOperation loop => jump.Target.IsSame(loop.ExitLabel) || jump.Target.IsSame(loop.ContinueLabel),
            _ => jump.Target.IsSame((outer as ISwitchOperation)?.ExitLabel),
        }) => false,
        IThrowOperation => statement.Contains(exit) && exit.Syntax.SpanStart > call.Syntax.Span.End,
        IReturnOperation or IBranchOperation => exit.Syntax.SpanStart > call.Syntax.SpanStart || exit.Ancestors().Any(outer => outer is ILoopOperation && statement.Contains(outer) && outer.Contains(call)),
        _ => false,
    };

    /// <summary>Makes a reply of the one exit that comes after a statement around the call. One that is nothing but the call is taken away.</summary>
    private static bool TryPrepareReply(IInvocationOperation call, IOperation statement, IMethodSymbol command, SourceEdits edits, out int end)
    {
        // A goto could pass the declaration of the delegate.
        if (statement.Parent is not IBlockOperation block || (statement != call.Parent && block.Operations.Any(other => other is ILabeledOperation)))
        {
            end = 0;
            return false;
        }

        MethodDeclarationSyntax method = call.Syntax.FirstAncestorOrSelf<MethodDeclarationSyntax>()!;
        string reply = edits.NameOf(KnownNames.Reply, method);
        bool isReply = command.ReturnType.Is(KnownNames.Reply) || command.ReturnType.Is(KnownNames.ReplyOfT);
        IReturnOperation[] exits = [.. call.Root().Returns().Where(exit => !exit.IsImplicit)];
        IOperation[] leaving = [.. block.Descendants().Where(exit => MayLeave(exit, statement, call))];
        ExpressionSyntax? result = leaving.Length == 1 && leaving[0].Parent == block ? (leaving[0].Syntax as ReturnStatementSyntax)?.Expression : null;
        SyntaxNode? bare = result is null || !isReply ? result : BeforeDelegates(((IReturnOperation)leaving[0]).ReturnedValue!.Unconverted(), result);
        end = bare?.Span.End ?? (method.Body is { } body ? SourceEdits.EndOf(body.Statements.Last()) : call.Syntax.Span.End);
        if ((!isReply && Signatures.IsBound(command))
            || (command.ReturnsVoid ? leaving.Length > 0 || block.Parent != call.Root() : bare is null || (!isReply && exits.Length > 1 && !Mutability.IsPlain(command.ReturnType))))
        {
            return false;
        }

        edits.Replace(method.ReturnType.Span, isReply ? method.ReturnType.ToString() : command.ReturnsVoid ? reply : $"{reply}<{method.ReturnType}>");
        if (statement == call.Parent && statement.Syntax is StatementSyntax own)
        {
            edits.Remove(own);
        }

        if (result is null)
        {
            EndWithDone(call.Syntax, method, exits, reply + ".Done", edits);
        }
        else if (bare == result)
        {
            ITypeSymbol? type = edits.Model.GetTypeInfo(result).Type;
            (string before, string after) = isReply && type.IsSame(command.ReturnType) ? SourceEdits.IsPrimary(result) ? ("", "") : ("(", ")")
                : type is not null && type.IsSame(isReply ? command.ReturnType.Parts().FirstOrDefault() : command.ReturnType) ? ($"{reply}.With(", ")")
                : isReply ? ($"(({method.ReturnType})(", "))") : ($"{reply}.With<{method.ReturnType}>(", ")");
            edits.Wrap(result, before, after);
        }

        return true;
    }

    /// <summary>The part of a reply that has no delegates yet: the statement ran before those. Null if some may be added out of sight, in a branch, a variable or a helper.</summary>
    private static SyntaxNode? BeforeDelegates(IOperation reply, SyntaxNode written)
    {
        if (reply is IInvocationOperation { TargetMethod.Name: "Then", Instance: { } before, Syntax: InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax access } })
        {
            return BeforeDelegates(before, access.Expression);
        }

        bool mayHaveSome = reply.DescendantsAndSelf().Any(part => (part.Type.Is(KnownNames.Reply) || part.Type.Is(KnownNames.ReplyOfT))
            && part.Symbol() is { } source && (source.Name == "Then" || !source.IsOfFramework()));
        return mayHaveSome ? null : written;
    }

    private static void EndWithDone(SyntaxNode call, MethodDeclarationSyntax method, IReturnOperation[] exits, string done, SourceEdits edits)
    {
        if (method.Body?.Statements.Last() is not { } last)
        {
            edits.Replace(call.Span, done);
            return;
        }

        Array.ForEach(exits, exit => edits.Replace(exit.Syntax.Span, $"return {done};"));
        edits.Append(last, $"return {done}", ";");
    }
}

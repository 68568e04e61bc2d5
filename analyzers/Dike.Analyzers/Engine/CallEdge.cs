using System.Collections.Immutable;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>A step from one body to another that is not the framework's: a call, an accessor, a constructor, an operator, an initializer, a reply delegate.</summary>
/// <param name="Target">The member stepped into, with its type arguments.</param>
/// <param name="Site">Where the step is taken; null into a reply lambda, which is part of the same lines.</param>
internal sealed record CallEdge(ISymbol Target, SyntaxNode? Site)
{
    /// <summary>The call, where the source has one.</summary>
    public IOperation? Call { get; init; }

    /// <summary>What is known of the type of the receiver.</summary>
    public ITypeSymbol? Receiver { get; init; }

    public Dispatch Dispatch { get; init; }

    /// <summary>Whether the target runs as reply code.</summary>
    public bool IsReply { get; init; }

    /// <summary>Whether an attribute or a row has judged the call already.</summary>
    public bool IsJudged { get; init; }

    /// <summary>Whether the call is only possible: code that cannot be seen would make it.</summary>
    public bool IsDoubtful { get; init; }

    /// <summary>Whether the facts of another assembly name it, for they could not follow it.</summary>
    public bool IsLeftToHeirs { get; init; }

    /// <summary>Whether the receiver is the caller's own object.</summary>
    public bool IsOnThis { get => field || Call.Receiver().IsThis(); init; }

    /// <summary>What is handed to each parameter; <see cref="Alias.Receiver"/> is the ordinal of <c>this</c>.</summary>
    public ImmutableArray<(int Ordinal, Alias Value)> Passed { get; init; } = [];

    /// <summary>Whether the target runs once in a process, because a static member is used.</summary>
    public bool IsStaticInitializer => Target is { IsStatic: true } and not IMethodSymbol { MethodKind: not MethodKind.StaticConstructor };
}

/// <summary>How the body that a call runs is chosen.</summary>
internal enum Dispatch
{
    /// <summary>It is the target's.</summary>
    Direct,

    /// <summary>By the type of the receiver, which is known exactly.</summary>
    Exact,

    /// <summary>By any type that the receiver can have.</summary>
    Virtual,
}

using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>The methods of the framework that change what they are given. Their bodies cannot be read, but their names are regular.</summary>
internal static class Mutators
{
    private static readonly string[] Storing = ["Add", "TryAdd", "GetOrAdd", "Insert", "Push", "Enqueue", "Append", "UnionWith"];
    private static readonly string[] Taking = ["Remove", "TryRemove", "Pop", "TryPop", "Dequeue", "TryDequeue", "TryTake", "Clear"];
    private static readonly string[] Others =
        ["Sort", "Reverse", "Fill", "Replace", "SetValue", "SetAt", "SetAll", "SetCount", "SetLength", "TryUpdate", "ExceptWith", "IntersectWith", "SymmetricExceptWith", "GetValueRefOrAdd", "Next", "Write"];

    public static bool Stores(IMethodSymbol method) => IsOneOf(method, Storing);

    public static bool TakesOut(IMethodSymbol method) => IsOneOf(method, Taking);

    /// <summary>The receiver or arguments whose content a call changes.</summary>
    public static IEnumerable<IOperation> ChangedBy(IInvocationOperation call)
    {
        IMethodSymbol method = call.TargetMethod;
        if ((Stores(method) || TakesOut(method) || IsOneOf(method, Others) || IsOfBits(method) || (IsOfHasher(method) && !call.Ancestors().Any(outer => outer is ILockOperation))) && call.Subject() is { } subject)
        {
            yield return subject;
        }

        foreach (IArgumentOperation argument in call.Arguments)
        {
            if ((method.Name, argument.Parameter?.Name) is (_, "destination" or "utf8Destination" or "destinationArray" or "dst") or ("CopyTo", "array") or ("Shuffle" or "Sort", "items" or "values")
                or ("GetBytes" or "TryGetBytes", "bytes"))
            {
                yield return argument.Value;
            }
        }
    }

    private static bool IsOfBits(IMethodSymbol method) => method is { Name: "Set" or "And" or "Or" or "Xor" or "Not" or "LeftShift" or "RightShift", ContainingType.Name: "BitArray" };

    private static bool IsOfHasher(IMethodSymbol method) =>
        method is { IsStatic: false, Name: "ComputeHash" or "TryComputeHash" or "TransformBlock" or "TransformFinalBlock" or "GetHashAndReset" or "TryGetHashAndReset" } && Mutability.IsHasher(method.ContainingType);

    private static bool IsOneOf(IMethodSymbol method, string[] verbs)
    {
        string name = method.Name;
        foreach (string verb in verbs)
        {
            if (name.StartsWith(verb, StringComparison.Ordinal))
            {
                return method.IsOfFramework() && !OnlyReads(method) && (method.IsStatic
                    ? method.ContainingType.Name is "Array" or "MemoryExtensions" or "CollectionExtensions" or "CollectionsMarshal" && method.Parameters.FirstOrDefault()?.Type.Name != "ReadOnlySpan"
                    : Mutability.IsChangedInPlace(method.ContainingType));
            }
        }

        return false;
    }

    /// <summary>A sorted set is only enumerated backwards, and a stream or document is written somewhere else.</summary>
    private static bool OnlyReads(IMethodSymbol method) => method is { Name: "Reverse", ReturnsVoid: false } or { Name: "WriteTo" or "WriteContentTo" };
}

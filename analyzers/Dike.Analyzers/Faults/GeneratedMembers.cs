using System.Text.RegularExpressions;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Faults;

/// <summary>
/// Members whose declaration says more than their body: native ones, and those of well-known generators, whose code is full of caches and switches that change no result.
/// What other generators write is followed like any source.
/// </summary>
internal static class GeneratedMembers
{
    /// <returns>Whether the body is not to be read.</returns>
    public static bool TryJudge(BodyCollector body) =>
        body.Member.ContainingType?.BaseType.Is("System.Text.Json.Serialization.JsonSerializerContext") == true
        || TryJudgeClient(body) || (body.Member is IMethodSymbol method && TryJudge(method, body));

    /// <summary>A handler reaches Dike's generated proxies and codecs only through a client. The fault is that call, not what a codec does.</summary>
    private static bool TryJudgeClient(BodyCollector body)
    {
        if (body.Member.ContainingType is not { IsFileLocal: true } type
            || SymbolNames.FindAttribute(type, KnownNames.GeneratedCode)?.ConstructorArguments.FirstOrDefault().Value is not "Dike.Generators")
        {
            return false;
        }

        if (body.Member is IMethodSymbol { MethodKind: MethodKind.ExplicitInterfaceImplementation })
        {
            // Getting the client is the error. An interface that a client implements may have other implementations.
            CatalogueRow row = CatalogueText.Rows["T:Dike.IDikeClient"];
            body.Add(row.Fault, Verdict.Warning, row.Advice, new Step(null, null, "the network"));
        }

        return true;
    }

    private static bool TryJudge(IMethodSymbol method, BodyCollector body)
    {
        if (method.GetDllImportData() is not null || SymbolNames.HasAttribute(method, "System.Runtime.InteropServices.LibraryImportAttribute"))
        {
            body.Add(CatalogueText.Rows[$"T:System.Runtime.InteropServices.{(method.IsExtern ? "DllImport" : "LibraryImport")}Attribute"], new Step(null, null, "native code"));
            return true;
        }

        if (SymbolNames.FindAttribute(method.AssociatedSymbol ?? method, "System.Text.RegularExpressions.GeneratedRegexAttribute") is { } regex)
        {
            // Its culture is the invariant one unless it names another, so IgnoreCase is no fault here.
            if (regex.ConstructorArguments.Any(argument => argument is { Kind: TypedConstantKind.Primitive, Value: int and not Timeout.Infinite }))
            {
                body.Add(CatalogueText.Rows["T:" + typeof(RegexMatchTimeoutException).FullName], new Step(null, null, "matchTimeoutMilliseconds"));
            }

            return true;
        }

        // For its facts: another assembly does not see a private setter.
        if (method is { MethodKind: MethodKind.PropertyGet, IsStatic: true, AssociatedSymbol: { } property } && property.IsStored() && !property.IsFixed() && !body.Engine.Types.IsPartOfMachine(method.ContainingType))
        {
            body.Add(Fault.Static, Verdict.Error, LanguageFaults.StaticAdvice, new Step(null, null, "its setter"));
        }

        body.Summary.IsIncomplete = method is { IsPartialDefinition: true, ReturnsVoid: false };
        return SymbolNames.IsOfSchedule(method);
    }
}

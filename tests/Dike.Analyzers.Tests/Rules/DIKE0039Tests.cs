using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0039Tests
{
    [Theory]
    [InlineData("[Command] public string A() => [|current.GetType().GetProperties()|].First().Name;")]
    [InlineData("[Command] public void A() => [|Activator.CreateInstance(typeof(Order))|];", DiagnosticSeverity.Info)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0039", members, severity);

    [Theory]
    [InlineData("[Command] public int A() => typeof(Order).GetProperties().Length + current.GetType().Name.Length + Enum.GetNames<DayOfWeek>().Length;")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

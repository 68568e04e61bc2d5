using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0041Tests
{
    [Theory]
    [InlineData("[Command] public void A() { try { count /= count; } catch (ArithmeticException e) { name = [|e.Message|] + [|e|]; } }")]
    [InlineData("[Command] public void A() { try { slots = new int[count]; } catch [|(OutOfMemoryException)|] { count = 0; } }", DiagnosticSeverity.Error)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0041", members, severity);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("""[Command] public void A() { try { count /= count; } catch (ArithmeticException e) { throw new InvalidOperationException("no: " + e.Message, e); } }""")]
    [InlineData("""[Command] public Reply A() { try { throw new Refused(); } catch (Refused e) { return Reply.Reject("no", e.Message); } } private class Refused() : Exception("too late");""")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

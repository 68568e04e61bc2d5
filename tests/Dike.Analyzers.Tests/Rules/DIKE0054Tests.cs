using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0054Tests
{
    [SampledTheory]
    [InlineData("[Command] public void A() { try { count /= count; } [|catch { }|] }")]
    [InlineData("[Command] public int A() { try { return 1 / count; } catch [|(Exception)|] { if (count > 0) return 0; throw; } }")]
    [InlineData("[Command] public void A() { try { count /= count; } catch [|(Exception e)|] when (e is not FormatException) { } }")]
    [InlineData("[Command] public void A() => [|Safely()|]; private void Safely() { try { count /= count; } catch (Exception) when (count == 0) { } }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0054", members);

    [SampledTheory]
    [InlineData("""[Command] public void A() { try { count /= count; } catch (DivideByZeroException) { } finally { name = ""; } }""")]
    [InlineData("""[Command] public void A() { try { count /= count; } catch (Exception e) { throw new InvalidOperationException("no", e); } }""")]
    [InlineData("[Command] public void A() { try { count /= count; } catch (Exception e) when (e is FormatException or OverflowException) { } }")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then(reply => { try { Console.WriteLine(); } catch (Exception e) { Trace.Write(e.Message); } });")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

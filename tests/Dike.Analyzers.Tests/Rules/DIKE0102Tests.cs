using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0102Tests
{
    [Fact]
    public Task FaultyLifetime_NamesItsFix() => MarkedLines.AssertAsync(Verify.WithUsings("""
        using Dike.Workflows;
        [StateMachine(ExpireAfter = "30")] partial class A; // DIKE0102 such as 30m
        [StateMachine(ExpireAfter = "48:00:00")] partial class Days; // DIKE0102 such as 30m
        [StateMachine(ExpireAfter = "4000d")] partial class B; // DIKE0102 up to 3650d
        [StateMachine(OnExpiry = "End")] partial class C { [Command] public void End() { } } // DIKE0102 set ExpireAfter
        [StateMachine(ExpireAfter = "1h", OnExpiry = "End")] partial class D { [Command] public void End(int n) { } } // DIKE0102 without arguments
        [StateMachine(Scope = StateScope.Partition)] partial class E { [Command(Creates = true)] public void Open() { } } // DIKE0102 no keys
        [StateMachine(ExpireAfter = "1h")] partial class F { [Workflow] static async WorkflowTask Run(WorkflowContext flow) { } } // DIKE0102 KeepFor
        [StateMachine(ExpireAfter = "1 hour", OnExpiry = nameof(End))] partial class G { [Command(Internal = true)] void End() { } }
        """));
}

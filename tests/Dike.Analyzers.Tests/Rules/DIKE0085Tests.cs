using Dike.Analyzers.Tests.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>The cases beside the table of <see cref="Placement.PlacementTests"/>.</summary>
public sealed class DIKE0085Tests
{
    [SlowFact]
    public Task Override_DropsAnOptionOfItsBase_IsRefused() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public abstract class Hidden { [Command(Internal = true)] public virtual void Pay() { } }
        public abstract class Named { [Command("pay")] public virtual void Pay() { } }
        public abstract class Read { [Query] public virtual int Sum() => 0; }
        public abstract class Opened : Hidden { [Command(Internal = false)] public override void Pay() { } }
        public interface IPayer { [Command(Creates = true)] void Pay(); }
        [StateMachine] partial class A : Hidden { [Command] public override void Pay() { } } // DIKE0085 set Internal there too
        [StateMachine] partial class B : Named { [Command] public override void Pay() { } } // DIKE0085 set the wire name there too
        [StateMachine] partial class C : Read { [Command] public override int Sum() => 1; } // DIKE0085 the same attribute
        [StateMachine] partial class D : IPayer { [Command] public void Pay() { } } // DIKE0085 set Creates there too
        [StateMachine] partial class E : Hidden { public override void Pay() { } }
        [StateMachine] partial class F : Named { [Command("settle")] public override void Pay() { } }
        [StateMachine] partial class G : Opened { [Command] public override void Pay() { } }
        [StateMachine] partial class H : IPayer { [Command(Creates = true)] public void Pay() { } }
        """));

    [Fact]
    public Task Attribute_OutsideAMachineOrWorkflow_IsRefused() => MarkedLines.AssertAsync(
        Verify.WithUsings("""
            [DikeUnique("Email", "Email")] public sealed record Profile(string Email); // DIKE0085 Profile is not a state machine
            [StateIndex("ByName", "Name")] public abstract record Entity(string Name);
            public sealed record Pet(string Name) : Entity(Name);
            [StateMachine] partial class A { Pet? _pet; } // DIKE0085 Entity is not a state machine
            [StateMachine] partial class B { Card? _card; } // DIKE0085 Card is not a state machine
            [StateMachine, Dike.Workflows.Awaits<Pet>] partial class C; // DIKE0085 C has no workflow
            [StateMachine] partial class D { [Dike.Workflows.DikeWorkflowState] int _stage; } // DIKE0085 D has no workflow
            [StateMachine] partial class E : Versioned; // DIKE0085 set its options on E
            [StateIndex("ByName", "_name")] public abstract class ForOtherProjects;
            """),
        Package("""
            [DikeUnique("Number", "Number")] public sealed record Card(string Number);
            [StateMachine(Version = 2)] public abstract class Versioned;
            """));

    [SlowFact]
    public Task Attribute_OfABaseClass_IsCheckedLikeTheMachines() => MarkedLines.AssertAsync(
        Verify.WithUsings("""
            [StateMachine] partial class A : Indexed; // DIKE0115 stores no member '_name'
            [StateMachine] partial class B : Renamed; // DIKE0076 does not rename a method
            [StateMachine, Publishes<Paid>(Name = "other")] partial class C : Publisher; // DIKE0083 declare only one of them
            [StateMachine, Publishes<Paid>] partial class D : Publisher;
            [StateMachine] partial class E : Publisher { [Command] public void Pay(CommandContext context) => context.Publish(new Paid(1)); }
            [StateMachine, StateIndex("ByName", "_name")] partial class F : Indexed { string _name = ""; }
            sealed class G : Publisher { [Command] public void Pay() { } } // DIKE0068
            """),
        Package("""
            public sealed record Paid(int Cents);
            [StateIndex("ByName", "_name")] public abstract class Indexed;
            [Publishes<Paid>] public abstract class Publisher { [Query] public int One() => 1; }
            public abstract class Renamed { [Command, RenamedFrom("Add")] public void Put() { } }
            """));

    private static PortableExecutableReference Package(string source) =>
        OtherAssemblies.Compiled(OtherAssemblies.WithFacts(OtherAssemblies.Library(source), FactsGenerator.Always));
}

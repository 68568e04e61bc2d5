using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0115Tests
{
    [Fact]
    public Task FaultyIndex_SaysHowToFixIt_AndTheOthersCompile() => MarkedLines.AssertAsync(Verify.WithUsings("""
        sealed record Profile(string Email); record struct Id(Guid Value); record Pet(string Name); sealed record Dog(string Name) : Pet(Name);

        [StateMachine, StateIndex("Good", "Profile.Email", "Id.Value", nameof(Age))]
        [StateIndex("Good", nameof(Age))] // DIKE0115 rename one
        [StateIndex("By age", nameof(Age))] // DIKE0115 that of a method
        [StateIndex("KeysAsync", nameof(Age))] // DIKE0115 that of a method
        [StateIndex(nameof(Age))] // DIKE0115 1 to 8 different members
        [StateIndex("Twice", "Age", "Age")] // DIKE0115 1 to 8 different members
        [StateIndex("None", null!)] // DIKE0115 1 to 8 different members
        [StateIndex("Bare", nameof(Profile.Email))] // DIKE0115 with its path
        [StateIndex("Typo", "Profile.Mail")] // DIKE0115 use one of Email
        [StateIndex("Computed", nameof(Months))] // DIKE0115 stores no member 'Months'
        [StateIndex("Cached", nameof(Cache))] // DIKE0115 stores no member 'Cache'
        [StateIndex("Whole", nameof(Id))] // DIKE0115 "Id.Value"
        [StateIndex("Many", nameof(Tags))] // DIKE0115 store a string
        [StateIndex("Link", nameof(Site))] // DIKE0115 store a string
        [StateIndex("Length", "Tags.Length")] // DIKE0115 leads through string[]
        [StateIndex("Open", "Pet.Name")] // DIKE0115 without subclasses
        [StateIndex("Hidden", nameof(Kind))] // DIKE0115 internal or public
        partial class M
        {
            enum Secret { A }
            Profile? Profile { get; set; } Id Id { get; set; } int Age { get; set; } string[] Tags { get; set; } = [];
            Uri? Site { get; set; } Pet? Pet { get; set; } Secret Kind { get; set; }
            [Transient] int Cache { get; set; }
            int Months => 12 * Age;
        }

        [StateMachine(Scope = StateScope.Partition), StateIndex("ByAge", "Age")] partial class N { int Age { get; set; } } // DIKE0115 no keys
        class Reader { object Find(IDikeClient dike) => dike.MPartitions().Good(profileEmail: null, idValue: Guid.Empty).From(18); }
        """));
}

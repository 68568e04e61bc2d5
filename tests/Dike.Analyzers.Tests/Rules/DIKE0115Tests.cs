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
        [StateIndex("Many", nameof(Tags), "Tags.Length", "Votes.Count", IgnoreCase = [nameof(Tags)])]
        [StateIndex("Both", nameof(Tags), "Votes.Keys")] // DIKE0115 keep one
        [StateIndex("Map", nameof(Votes))] // DIKE0115 "Votes.Keys"
        [StateIndex("Nested", "Votes.Values[]", "Age")] // DIKE0115 within a collection
        [StateIndex("Item", "Friends.Email")] // DIKE0115 "Friends[].Email"
        [StateIndex("Items", nameof(Friends))] // DIKE0115 "Friends[].Email"
        [StateIndex("Brackets", "Age[]")] // DIKE0115 remove the brackets
        [StateIndex("Bytes", nameof(Photo))] // DIKE0115 cannot be indexed
        [StateIndex("Number", nameof(Age), IgnoreCase = [nameof(Age)])] // DIKE0115 no string
        [StateIndex("Stray", nameof(Tags), IgnoreCase = ["Name"])] // DIKE0115 none of its members
        [StateIndex("Link", nameof(Site))] // DIKE0115 store a string
        [StateIndex("Length", "Profile.Email.Length")] // DIKE0115 leads through string
        [StateIndex("Open", "Pet.Name")] // DIKE0115 without subclasses
        [StateIndex("Hidden", nameof(Kind))] // DIKE0115 internal or public
        partial class M
        {
            enum Secret { A }
            Profile? Profile { get; set; } Id Id { get; set; } int Age { get; set; } string[] Tags { get; set; } = [];
            Uri? Site { get; set; } Pet? Pet { get; set; } Secret Kind { get; set; }
            Dictionary<int, int[]> Votes { get; } = []; List<Profile> Friends { get; } = []; byte[] Photo { get; set; } = [];
            [Transient] int Cache { get; set; }
            int Months => 12 * Age;
        }

        [StateMachine(Scope = StateScope.Partition), StateIndex("ByAge", "Age")] partial class N { int Age { get; set; } } // DIKE0115 no keys
        class Reader { object Find(IDikeClient dike) => dike.MPartitions().Good(profileEmail: null, idValue: Guid.Empty).From(18); }
        """));
}

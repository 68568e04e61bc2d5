using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0116Tests
{
    [Fact]
    public Task FaultyRule_SaysHowToFixIt_AndTheOthersCompile() => MarkedLines.AssertAsync(Verify.WithUsings("""
        sealed record Profile(string Email); record struct Id(Guid Value); record Pet(string Name); sealed record Dog(string Name) : Pet(Name);

        [DikeUnique("login", "_login")] abstract class Base { private string _login = ""; [Command] public void Set(string login) => _login = login; }

        [StateMachine, DikeUnique("Good", "Profile.Email", "Id.Value", "Other.Value", nameof(Age), IgnoreCase = true)]
        [DikeUnique("good", nameof(Age))] // DIKE0116 rename one
        [DikeUnique("By age", nameof(Age))] // DIKE0116 part of a method
        [DikeUnique(nameof(Age))] // DIKE0116 1 to 8 different members
        [DikeUnique("Bare", nameof(Profile.Email))] // DIKE0116 with its path
        [DikeUnique("Typo", "Profile.Mail")] // DIKE0116 no plain, accessible member
        [DikeUnique("Open", "Pet.Name")] // DIKE0116 without subclasses
        partial class M : Base
        {
            Profile? Profile { get; set; } Id Id { get; set; } Id? Other { get; set; } int Age { get; set; } Pet? Pet { get; set; }
        }

        [StateMachine]
        [DikeUnique("Whole", nameof(Id))] // DIKE0116 "Id.Value"
        [DikeUnique("Many", nameof(Tags))] // DIKE0116 one key for each value
        [DikeUnique("Real", nameof(Weight))] // DIKE0116 use a string
        [DikeUnique("Age", nameof(Age))] // DIKE0116 rename the rule or that method
        [DikeUnique("Stray", nameof(Age), CountEmpty = ["age"])] // DIKE0116 CountEmpty names 'age', which is none of its members
        [DikeUnique("Number", nameof(Age), IgnoreCaseOf = [nameof(Age)])] // DIKE0116 which is no string
        [DikeUnique("Both", nameof(Age), IgnoreCase = true, IgnoreCaseOf = [nameof(Age)])] // DIKE0116 remove one of the two
        partial class N
        {
            Id Id { get; set; } string[] Tags { get; set; } = []; double Weight { get; set; } int Age { get; set; }
            [Query] public int OwnerOfAge() => Age;
        }

        [StateMachine(Scope = StateScope.Partition), DikeUnique("Age", "Age")] partial class P { int Age { get; set; } } // DIKE0116 no keys
        class Reader
        {
            object Find(IDikeClient dike) => dike.MPartitions().OwnerOfGoodAsync(profileEmail: null, idValue: Guid.Empty, otherValue: null, age: 18);
            object List(IDikeClient dike) => dike.MPartitions().DuplicatesOfLoginAsync();
        }
        """));
}

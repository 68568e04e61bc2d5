using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Shards.Scaling;
using Dike.Paxos;

namespace Dike.Node.Tests.Shards;

/// <summary>Which members a group gets back after a recovery, by who is there: always an odd number, never fewer than it has.</summary>
public sealed class RegrowthTests
{
    [Theory]
    [InlineData("a", "abc", "", "")]
    [InlineData("a", "abc", "b", "")]
    [InlineData("a", "abc", "bc", "abc")]
    [InlineData("b", "abc", "ac", "abc")]
    [InlineData("a", "abcde", "cd", "acd")]
    [InlineData("a", "abcde", "cde", "acd")]
    [InlineData("acd", "abcde", "be", "abcde")]
    [InlineData("acd", "abcde", "b", "")]
    [InlineData("abc", "abc", "", "")]
    [InlineData("a", "a", "bc", "")]
    public void Next_ByWhoIsThere_GivesPlacesInTheOrderOfTheDirectory(string present, string wanted, string up, string expected)
    {
        ImmutableArray<Member> members = [.. present.Select((node, index) => new Member(new ReplicaId((uint)index + 1), 1, node.ToString(), 1))];

        ImmutableArray<MemberPlace> next = Regrowth.Next(members, [.. wanted.Select(node => node.ToString())], node => up.Contains(node, StringComparison.Ordinal) ? 9UL : 0);

        Assert.Equal(expected, string.Concat(next.Select(place => place.Node)));
        Assert.All(next, place => Assert.Equal(up.Contains(place.Node, StringComparison.Ordinal) ? 9UL : 1UL, place.Incarnation));
    }
}

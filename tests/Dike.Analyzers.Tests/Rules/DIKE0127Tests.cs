using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0127Tests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("return all.ByAge().Descending().ReadAsync().Skip(5).ToKeyPageAsync(5);", "After Skip.*look-up.*NextCursor")]
    [InlineData("return all.KeysAsync().Where(key => key != null).Take(9).ToKeyPageAsync(5);", "After Where.*scan.*reject")]
    [InlineData("var rows = all.ByAge(3).KeysAsync(); if (fake != null) rows = rows.Skip(1); return rows.ToKeyPageAsync(5);", "After Skip")]
    [InlineData("return (from row in all.ReadAsync() where row.Result > 0 select row).ToKeyPageAsync(5);", "After Where")]
    [InlineData("return DikePagingExtensions.ToKeyPageAsync(all.KeysAsync().Select(key => key), 5);", "Select to the page's Items")]
    [InlineData("return all.ByAge().From(3).Descending().ReadAsync().ToKeyPageAsync(5);", null)]
    [InlineData("var rows = all.KeysAsync(); _ = rows.Skip(1); var page = rows.ToKeyPageAsync(5); rows = rows.Skip(1); return page;", null)]
    [InlineData("return fake.Where(key => key != null).ToKeyPageAsync(5);", null)]
    public async Task Page_IsFlaggedAfterAnOperatorOnAScan(string body, string? expected)
    {
        using var project = new UserProject($$"""
            [StateMachine, StateIndex("ByAge", nameof(_age))]
            public sealed partial class Post
            {
                private int _age;
                [Command] public void Set(int age) => _age = age;
                [Query] public int Read() => _age;
            }
            static class Caller { static Task Run(IPostPartitions all, IAsyncEnumerable<string> fake) { {{body}} } }
            """);

        ImmutableArray<Diagnostic> said = (await project.DiagnosticsAsync()).RemoveAll(one => one.Id == "DIKE0020");

        Assert.Equal(expected is null ? [] : ["DIKE0127"], said.Select(one => one.Id));
        Assert.All(said, one => Assert.Matches(expected!, one.GetMessage(null)));
    }
}

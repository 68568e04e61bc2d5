using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>Values that a restore or a call changes without an error.</summary>
public sealed class PlainValueTests
{
    [SlowFact]
    public Task JsonElement_ComparedBetweenMembers_IsReported() => MarkedLines.AssertAsync("using System.Text.Json;" + Verify.WithUsings("""
        public sealed record Job(int Id, JsonElement Body);
        public sealed record Maybe(JsonElement? Body);
        public readonly record struct Slim(JsonElement Body);
        public sealed record Outer(Job Job);
        public sealed record ById(int Id, JsonElement Body)
        {
            public bool Equals(ById? other) => Id == other?.Id;
            public override int GetHashCode() => Id;
        }
        [StateMachine] public partial class M
        {
            readonly List<Job> jobs = []; Job? current, last;
            readonly List<JsonElement> bodies = []; JsonElement body;
            readonly List<Maybe> maybes = []; Maybe? maybe;
            readonly List<Slim> slims = []; Slim slim;
            readonly List<(int, JsonElement)> pairs = []; (int, JsonElement) pair;
            readonly List<ById> known = []; ById? one;
            Outer? first, second;
            [Command] public bool A() => jobs.Remove(current!); // DIKE0063
            [Command] public bool B() => current == last; // DIKE0063
            [Command] public bool C() => bodies.Contains(body); // DIKE0063
            [Command] public int D() => maybes.IndexOf(maybe!); // DIKE0063
            [Command] public bool E() => slims.Remove(slim); // DIKE0063
            [Command] public bool F() => pairs.Remove(pair); // DIKE0063
            [Command] public bool G() => first!.Equals(second); // DIKE0063
            [Command] public bool H() => known.Remove(one!);
            [Command] public bool I() => jobs.Remove(jobs[0]);
            [Command] public bool J() => JsonElement.DeepEquals(body, bodies[0]);
        }
        """));

    [SlowFact]
    public Task Set_BehindASequenceInterface_IsReported() => MarkedLines.AssertAsync(Verify.WithUsings("""
        public sealed class Post
        {
            public Post() => Tags = new HashSet<string>(); // DIKE0073 a List, which takes duplicates; declare it as HashSet<string>
            public ICollection<string> Tags { get; set; }
            public IEnumerable<int> Votes { get; set; } = new HashSet<int>(); // DIKE0073 becomes an array
            public IReadOnlyCollection<int> Seen { get; set; } = new SortedSet<int>(); // DIKE0073 declare it as SortedSet<int>
            public ICollection<int> Listed { get; set; } = new List<int>();
            public ISet<int> Declared { get; set; } = new HashSet<int>();
            [Transient] public ICollection<int> Scratch { get; set; } = new HashSet<int>();
        }
        public abstract class Entity
        {
            public ICollection<int> Ids { get; set; } = new HashSet<int>(); // DIKE0073 'Entity.Ids'
        }
        public sealed class Sent : Entity
        {
            public ICollection<int>? Late { get; set; }
            public void Add(int id) => (Late ??= new HashSet<int>()).Add(id); // DIKE0073 'Sent.Late'
        }
        public sealed record Page(ICollection<int> Lines);
        public sealed class Unrelated { public ICollection<int> Ids { get; } = new HashSet<int>(); }
        [StateMachine] public partial class M
        {
            private readonly StateDictionary<int, Post> posts = new() { [1] = new() };
            private Page page = new(new HashSet<int>()); // DIKE0073 'Page.Lines'
            private ICollection<int> own;
            public M() => own = new HashSet<int>(); // DIKE0073 'M.own'
            [Command] public void Step() => posts[1].Tags.Add("a");
            [Command] public int Take(Sent sent) => sent.Ids.Count;
            [Command] public void Vote(int[] votes) => posts[1].Votes = votes;
        }
        """));

    [Fact]
    public async Task Set_BehindACollectionInAnotherProject_IsReportedAtTheMachine()
    {
        Diagnostic said = Assert.Single(await BuildAsync(
            AnalyzerRun.Compile(Verify.InMachine("[Command] public int Take(Post post) => post.Tags.Count;")),
            Library("public class Post { public Post() => Tags = new HashSet<string>(); public ICollection<string> Tags { get; set; } }")));

        Assert.Equal("DIKE0073", said.Id);
        Assert.Contains("'Post.Tags'", said.GetMessage(null), StringComparison.Ordinal);
    }
}

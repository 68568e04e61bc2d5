namespace Dike.Generators.Tests.PlainObjects;

/// <summary>A small machine that a user might write.</summary>
/// <param name="Name">Its class name.</param>
/// <param name="Members">Its fields and nested types.</param>
/// <param name="Step">The body of its command, which gets <c>n</c> = 0, 1, 2 and so on.</param>
/// <param name="Show">What its query returns.</param>
internal sealed record Case(string Name, string Members, string Step, string Show)
{
    /// <summary>The diagnostic that the build must report, or null for none.</summary>
    public string? Rule { get; init; }

    /// <summary>Words of that diagnostic. Without a rule, words of the error with which every step must fail.</summary>
    public string? Words { get; init; }

    public bool IsError { get; init; }

    public string Source => $$"""
        using System.Text.Json;
        [StateMachine] public sealed partial class {{Name}}
        {
            {{Members}}
            [Command] public void Step(int n) => Do(n);
            #pragma warning disable DIKE0155 // Its write is there to be rolled back.
            [Command] public Reply Refuse(int n) { Do(n); return Reply.Reject("no"); }
            #pragma warning restore DIKE0155
            [Query] public string Show() => FormattableString.Invariant($"{({{Show}})}");
            void Do(int n) { {{Step}} }
            static string All<T>(IEnumerable<T> items) => string.Join(",", items.Select(item => FormattableString.Invariant($"{item}")));
        }
        """;

    public Case Reports(string rule, string words) => this with { Rule = rule, Words = words };

    public Case Refused(string rule, string words) => Reports(rule, words) with { IsError = true };

    public Case Fails(string words) => this with { Words = words };
}

using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0074Tests
{
    [SampledTheory]
    [InlineData("[Command] public int A() => [|\"\"\"\r\na\r\nb\r\n\"\"\"|].Length;")]
    [InlineData("[Command] public int A() => [|\"\"\"\r\na\r\nb\r\n\"\"\"u8|].Length;")]
    [InlineData("[Command] public void A() => name = [|@\"a\r\nb\"|];")]
    [InlineData("[Command] public void A() => name = [|$@\"a\r\n{name}\r\nb\"|];")]
    [InlineData("[Command] public void A() => name = [|$\"\"\"\r\na\r\n{name}\r\n\"\"\"|];")]
    [InlineData("[Command] public void A() => name = [|Text|]; const string Text = @\"a\r\nb\";")]
    [InlineData("[Command] public void A() => name = [|Text|]; static readonly string Text = @\"a\r\nb\";")]
    [InlineData("[Command] public void A() => name = [|Text()|]; static string Text() => @\"a\r\nb\";")]
    public Task Literal_WithTheFilesCrlf_IsFlagged(string members) => Shop.FlagsAsync("DIKE0074", members);

    [SampledTheory]
    [InlineData("[Command] public void A() => name = @\"a\nb\";")]
    [InlineData("[Command] public void A() => name = \"a\\r\\n\" +\r\n Text; const string Text =\r\n \"\\r\\n\";")]
    [InlineData("[Command] public void A() => name = \"\"\"\r\none line\r\n\"\"\";")]
    [InlineData("[Command] public void A() => name = $\"\"\"\r\none {name} line\r\n\"\"\";")]
    [InlineData("[Command] public void A() => name = @\"a\r\nb\".ReplaceLineEndings(\"\\n\");")]
    [InlineData("[Command] public void A() => throw new InvalidOperationException(@\"a\r\nb\");")]
    public Task Literal_ThatCannotChangeTheState_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

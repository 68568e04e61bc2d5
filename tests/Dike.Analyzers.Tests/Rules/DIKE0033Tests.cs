using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0033Tests
{
    [SampledTheory]
    [InlineData("[Command] public string A() => [|Environment.MachineName|];")]
    [InlineData("[Command] public string A() => [|new StringBuilder().AppendLine(name)|] + [|Environment.NewLine|];", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public void A() => System.Diagnostics.Debug.Assert([|tags.Remove(name)|]);")]
    [InlineData("[Command] public void A(CommandContext c) => System.Diagnostics.Debug.Assert([|c.NewGuid()|] != default);")]
    [InlineData("[Command] public void A() { System.Diagnostics.Debug.Assert([|Next()|] > 0); } int Next() => ++count;")]
    [InlineData("""[Command] public void A() => [|Check()|]; [System.Diagnostics.Conditional("DEBUG")] void Check() => numbers.Sort();""")]
    [InlineData("[Command] public unsafe int A() => [|sizeof(nint)|] + sizeof(long);")]
    [InlineData("[Command] public void A() => _ = [|new System.IO.Compression.GZipStream(new MemoryStream(), System.IO.Compression.CompressionMode.Compress)|];", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string A() { using var text = new StringWriter(); [|text.WriteLine(name)|]; return text.ToString(); }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() { TextWriter text = new StreamWriter(new MemoryStream()); [|text.WriteLine()|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string A() => [|new System.Xml.Linq.XElement("a", new System.Xml.Linq.XElement("b")).ToString()|];""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string A() => [|System.Xml.Linq.XDocument.Parse(name).ToString(System.Xml.Linq.SaveOptions.OmitDuplicateNamespaces)|];""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() => _ = new System.Xml.XmlWriterSettings { [|Indent|] = true };""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A(bool wide) => _ = new System.Text.Json.JsonWriterOptions { [|Indented|] = wide };""", DiagnosticSeverity.Warning)]
    [InlineData("""private static readonly System.Text.Json.JsonSerializerOptions Wide = new() { WriteIndented = true }; [Command] public int A() => [|Wide|].MaxDepth;""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() { var text = new StringWriter { NewLine = "\n" }; System.Xml.XmlWriter.Create(text, new() { [|Indent|] = true }).Flush(); }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() { _ = new System.Xml.XmlWriterSettings { NewLineChars = "\n" }; [|new StringWriter().WriteLine()|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() { _ = [|new StringWriter().WriteLineAsync(name)|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A(bool wanted) { TextWriter? text = null; if (wanted) text = new StringWriter(); text?[|.WriteLine()|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() { var text = new System.CodeDom.Compiler.IndentedTextWriter(new StringWriter()); [|text.WriteLine(name)|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string? A() { System.Xml.Linq.XNode? node = System.Xml.Linq.XElement.Parse(name).FirstNode; return node?[|.ToString()|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string A() { var node = System.Xml.Linq.XElement.Parse(name); return "a" + [|node|] + $"{[|node|]}"; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string A(System.Xml.Linq.SaveOptions how) => [|System.Xml.Linq.XElement.Parse(name).ToString(how)|];""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public string A() => [|new StringBuilder().AppendLine(name)|].ToString().ReplaceLineEndings("\n");""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A() { TextWriter? given = null; [|(given ?? new StringWriter()).WriteLine()|]; }""", DiagnosticSeverity.Warning)]
    [InlineData("""[Command] public void A(int kind) { TextWriter text = kind switch { 0 => TextWriter.Null, _ => new StringWriter() }; [|text.WriteLine()|]; }""", DiagnosticSeverity.Warning)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0033", members, severity);

    [SampledTheory]
    [InlineData("""[Command] public string A() => name.ReplaceLineEndings("\n") + '\n';""")]
    [InlineData("""[Command] public void A() => throw new InvalidOperationException("a" + Environment.NewLine);""")]
    [InlineData("[Command] public int A(byte[] packed) => new System.IO.Compression.GZipStream(new MemoryStream(packed), System.IO.Compression.CompressionMode.Decompress).ReadByte();")]
    [InlineData("""[Command] public string A() { var text = new StringWriter { NewLine = "\n" }; text.WriteLine(name); return text.ToString(); }""")]
    [InlineData("""[Command] public string A() { var text = new StringWriter(); text.Write(name); return text.ToString(); }""")]
    [InlineData("""[Command] public string A() => new System.Xml.Linq.XElement("a").ToString(System.Xml.Linq.SaveOptions.DisableFormatting);""")]
    [InlineData("""[Command] public void A() => throw new FormatException(new System.Xml.Linq.XElement("a").ToString());""")]
    [InlineData("""[Command] public void A() => _ = new System.Xml.XmlWriterSettings { Indent = true, NewLineChars = "\n" };""")]
    [InlineData("""[Command] public bool A() => new System.Text.Json.JsonWriterOptions { Indented = false }.Indented;""")]
    [InlineData("""[Command] public Reply A() => Reply.Done.Then(_ => new StringWriter().WriteLine(1.5));""")]
    [InlineData("""[Command] public string A() => System.Xml.Linq.XElement.Parse(name).ToString().ReplaceLineEndings("\n");""")]
    [InlineData("""[Command] public string A() { var node = System.Xml.Linq.XElement.Parse(name); node.Add(name); return node.ToString().ReplaceLineEndings("\n"); }""")]
    [InlineData("""[Command] public void A() { var text = new System.CodeDom.Compiler.IndentedTextWriter(new StringWriter()) { NewLine = "\n" }; text.WriteLine(name); }""")]
    [InlineData("""[Command] public void A() { TextWriter? one = null, other = one; one = other; one?.WriteLine(); }""")]
    [InlineData("""[Command] public string A() { var how = System.Xml.Linq.SaveOptions.DisableFormatting; return System.Xml.Linq.XElement.Parse(name).ToString(how); }""")]
    [InlineData("[Command] public void A() { bool was = tags.Remove(name); System.Diagnostics.Debug.Assert(was && !stock.TryGetValue(name, out _) && numbers.All(new HashSet<int>().Add)); }")]
    [InlineData("[Command] public void A(CommandContext c) => System.Diagnostics.Debug.Assert(c.Time != default);")]
    [InlineData("[Command] public void A() => System.Diagnostics.Trace.Assert(tags.Remove(name));")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}

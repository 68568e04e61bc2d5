using System.Text;

namespace Dike.Cli;

/// <summary>Keeps escape sequences in keys, names and remote messages from reaching the terminal.</summary>
internal sealed class PlainTextWriter(TextWriter inner) : TextWriter(inner.FormatProvider)
{
    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => inner.Write(PlainText.Escape(value ?? "", keepsLayout: true));

    public override void WriteLine() => inner.WriteLine();

    public override void WriteLine(string? value) => inner.WriteLine(PlainText.Escape(value ?? "", keepsLayout: true));

    public override void Flush() => inner.Flush();
}

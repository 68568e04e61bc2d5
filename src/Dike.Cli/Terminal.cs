using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Spectre.Console;

namespace Dike.Cli;

/// <summary>
/// The streams of the process: results alone go to standard output, progress and diagnostics to standard error.
/// Redirected output is UTF-8, without colours or a terminal's width, so that the same run gives the same bytes everywhere.
/// </summary>
internal sealed class Terminal
{
    private const int PlainWidth = 120;
    private const int PipeBufferChars = 16 << 10;

    /// <summary>EPIPE, on Linux and macOS.</summary>
    private const int BrokenPipe = 32;

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private readonly Lazy<IAnsiConsole> _results;
    private readonly Lazy<IAnsiConsole> _progress;

    public Terminal(TextWriter output, TextWriter error, bool isOutputSeen, bool isErrorSeen)
    {
        Output = new PlainTextWriter(output);
        Data = isOutputSeen ? Output : output;
        Error = new PlainTextWriter(error);
        IsErrorSeen = isErrorSeen;
        _results = new(() => ConsoleOver(output, isOutputSeen));
        _progress = new(() => ConsoleOver(error, isErrorSeen));
    }

    /// <summary>Results, as text.</summary>
    public TextWriter Output { get; }

    /// <summary>Results without an end. Outside Windows, a write fails once a pipe's reader has left, which <see cref="Output"/> hides.</summary>
    public TextWriter Lines => field ??= new PlainTextWriter(LongData);

    /// <summary>The same for <see cref="Data"/>.</summary>
    public TextWriter LongData => field ??= (IsOfProcess ? OpenPipe() : null) ?? Data;

    /// <summary>Results that a file or pipe must get unchanged, with their control characters.</summary>
    public TextWriter Data { get; }

    /// <summary>Diagnostics, as text.</summary>
    public TextWriter Error { get; }

    /// <summary>Whether a person watches standard error; otherwise progress is plain lines.</summary>
    public bool IsErrorSeen { get; }

    /// <summary>Results, as tables.</summary>
    public IAnsiConsole Results => _results.Value;

    /// <summary>Progress bars.</summary>
    public IAnsiConsole Progress => _progress.Value;

    /// <summary>What a person types in reply to a question. Null unless all three streams are a terminal.</summary>
    public TextReader? Answers { get; init; }

    private bool IsOfProcess { get; init; }

    /// <summary>The process's own streams.</summary>
    public static Terminal OfProcess()
    {
        bool isOutputWide = OperatingSystem.IsWindows() && !Console.IsOutputRedirected;
        bool isErrorWide = OperatingSystem.IsWindows() && !Console.IsErrorRedirected;
        if (isOutputWide || isErrorWide)
        {
            // A Windows console reads bytes in its own code page. UTF-16 bypasses that page, where UTF-8 would change it for the shell too.
            Console.OutputEncoding = Encoding.Unicode;
        }

        TextWriter output = isOutputWide ? Console.Out : new StreamWriter(Console.OpenStandardOutput(), Utf8) { AutoFlush = true };
        TextWriter error = isErrorWide ? Console.Error : new StreamWriter(Console.OpenStandardError(), Utf8) { AutoFlush = true };
        bool isAttended = !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;
        return new Terminal(output, error, !Console.IsOutputRedirected, !Console.IsErrorRedirected)
        {
            IsOfProcess = true,
            Answers = isAttended ? Console.In : null,
        };
    }

    /// <summary>Writes a document or its lines, in which no key or error can begin another line.</summary>
    public void WriteReport(bool asJson, string json, IEnumerable<string> lines) =>
        Output.WriteLine(asJson ? json : string.Join(Output.NewLine, lines.Select(line => PlainText.Escape(line))));

    /// <summary>Whether a write has failed because the reader of the pipe has left.</summary>
    public static bool IsClosedPipe(Exception error) => error is IOException { HResult: BrokenPipe };

    private static StreamWriter? OpenPipe()
    {
        if (OperatingSystem.IsWindows() || !Console.IsOutputRedirected || IsOutputNonBlocking())
        {
            return null;
        }

#pragma warning disable CA2000 // Standard output stays open until the process ends.
        // In a file, a FileStream would keep its own position, and overwrite what others write there.
        var stream = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        return stream.CanSeek ? null : new StreamWriter(stream, Utf8, PipeBufferChars) { AutoFlush = true };
#pragma warning restore CA2000
    }

    /// <summary>Another process may have set this. A FileStream would then fail at a full pipe, where the console's stream waits.</summary>
    private static bool IsOutputNonBlocking()
    {
        const int GetFlags = 3;
        int nonBlocking = OperatingSystem.IsLinux() ? 0x800 : 0x4;
        return (Control(1, GetFlags) & nonBlocking) != 0;
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command);

    private static IAnsiConsole ConsoleOver(TextWriter writer, bool isSeen)
    {
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = isSeen ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isSeen ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = isSeen ? InteractionSupport.Detect : InteractionSupport.No,
        });
        console.Profile.Capabilities.Unicode = true;
        if (!isSeen)
        {
            console.Profile.Width = PlainWidth;
        }

        return console;
    }
}

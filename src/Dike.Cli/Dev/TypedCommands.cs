using System.Threading.Channels;

namespace Dike.Cli.Dev;

/// <summary>Reads the user's lines ahead, so that <c>quit</c> can interrupt a deploy while other commands wait for its end.</summary>
internal sealed class TypedCommands
{
    private readonly Channel<string[]?> _lines = Channel.CreateUnbounded<string[]?>();
    private readonly TaskCompletionSource _quit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TypedCommands(TextReader input) => new Thread(() => ReadAll(input)) { IsBackground = true }.Start();

    public Task Quit => _quit.Task;

    public static bool IsQuit(string[]? words) => words is ["quit" or "exit"];

    /// <returns>The words of the next line, or null at the end of the input.</returns>
    public Task<string[]?> ReadAsync() => _lines.Reader.ReadAsync().AsTask();

    private void ReadAll(TextReader input)
    {
        try
        {
            while (!Quit.IsCompleted && input.ReadLine()?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) is { } words)
            {
                _lines.Writer.TryWrite(words);
                if (IsQuit(words))
                {
                    _quit.SetResult();
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Under nohup the input cannot be read, which counts as its end.
        }

        _lines.Writer.TryWrite(null);
    }
}

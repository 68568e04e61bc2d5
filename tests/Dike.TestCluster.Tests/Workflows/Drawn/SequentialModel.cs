using System.Collections.Immutable;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>The rule of a cancel as ordinary code, for scripts without parallel work. The cancel comes during one of the calls.</summary>
public sealed class SequentialModel(ImmutableArray<Statement> script, Func<string, bool> declines, int cancelledCall)
{
    private bool _hasThrown;

    public List<string> Calls { get; } = [];

    public bool IsCancelled => Calls.Count > cancelledCall;

    /// <returns>The exception that leaves the workflow, or null. A declined call throws its path.</returns>
    public Exception? Run(string key)
    {
        try
        {
            Run(script.Length - 1, key, isInBlock: false);
            return null;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return error;
        }
    }

    private void Run(int at, string path, bool isInBlock)
    {
        (Op op, int first, int second) = script[at];
        if (op == Op.Call)
        {
            Call(path, isInBlock);
        }
        else if (op is Op.Sequence or Op.Loop)
        {
            Run(first, path + (op == Op.Loop ? "0" : "a"), isInBlock);
            Run(op == Op.Loop ? first : second, path + (op == Op.Loop ? "1" : "b"), isInBlock);
        }
        else
        {
            try
            {
                Run(first, path + "t", isInBlock);
            }
            catch (IOException) when (op == Op.Catch)
            {
                Run(second, path + "C", isInBlock: true);
            }
            finally
            {
                if (op == Op.Finally)
                {
                    Run(second, path + "F", isInBlock: true);
                }
            }
        }
    }

    private void Call(string path, bool isInBlock)
    {
        ThrowIfCancelled(isInBlock);
        Calls.Add(path);
        if (declines(path))
        {
            ThrowIfCancelled(isInBlock);
            throw new IOException(path);
        }
    }

    private void ThrowIfCancelled(bool isInBlock)
    {
        if (IsCancelled && !_hasThrown && !isInBlock)
        {
            _hasThrown = true;
            throw new OperationCanceledException();
        }
    }
}

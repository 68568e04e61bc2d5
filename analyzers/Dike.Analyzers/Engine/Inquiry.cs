using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>
/// Asks of a method what takes asking the same of those that it calls, such as what it returns. An answer is first tried for a chain of any length, and kept once. Only where that leads
/// into a recursion, it is followed to a depth, which is then part of the key: so a cycle ends by itself, and with the same answer wherever it is entered. One instance per answer and thread.
/// </summary>
internal sealed class Inquiry
{
    /// <summary>Through how many calls, one inside the other, an answer is followed that leads into a recursion.</summary>
    private const int RecursionDepth = 8;

    /// <summary>A stack has room for so many answers, one inside the other, however involved their bodies are.</summary>
    private const int AnswersPerThread = 12;

    private readonly DeterminismEngine _engine;
    private readonly Inquiry? _asker;
    private readonly (Callee, Type)? _tried;
    private readonly int _level;
    private readonly int _depth;
    private bool _recurs;

    public Inquiry(DeterminismEngine engine) => (_engine, _depth) = (engine, RecursionDepth);

    private Inquiry(Inquiry asker, int depth, (Callee, Type)? tried = null) => (_engine, _asker, _level, _depth, _tried) = (asker._engine, asker, asker._level + 1, depth, tried);

    /// <param name="subject">The method, or one of its parameters.</param>
    /// <param name="none">What counts where a recursion is given up.</param>
    /// <param name="answer">Gives a finished value, whose type tells the question from others, and asks its own questions of the inquiry that it is given.</param>
    public T Ask<T>(ISymbol subject, T none, Func<Inquiry, T> answer)
        where T : class
    {
        if (_engine.Remember(subject, () => Try((Callee.Of(subject), typeof(T)), answer)).Answer is { } whole)
        {
            return whole;
        }

        _recurs = true;
        return _tried is not null || _depth == 0 ? none : _engine.Remember(subject, () => new Inquiry(this, _depth - 1).Run(answer), _depth);
    }

    private Trial<T> Try<T>((Callee, Type) question, Func<Inquiry, T> answer)
        where T : class
    {
        if (IsTrying(question))
        {
            return new(null);
        }

        var trial = new Inquiry(this, RecursionDepth, question);
        T found = trial.Run(answer);
        return new(trial._recurs ? null : found);
    }

    private bool IsTrying((Callee, Type) question)
    {
        Inquiry? open = this;
        while (open is not null && !question.Equals(open._tried))
        {
            open = open._asker;
        }

        return open is not null;
    }

    /// <summary>An overflow of the stack would end the compiler, or the editor.</summary>
    private T Run<T>(Func<Inquiry, T> answer) => _level % AnswersPerThread != 0 ? answer(this)
        : Task.Factory.StartNew(() => answer(this), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).GetAwaiter().GetResult();

    /// <param name="Answer">Null if it leads into a recursion.</param>
    private sealed record Trial<T>(T? Answer)
        where T : class;
}

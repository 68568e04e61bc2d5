namespace Dike.Workflows;

/// <summary>
/// Runs the methods of one replay on a flat stack. A task that ends does not call its awaiters, but leaves them here. The last one left runs
/// first, so the order is that of nested calls.
/// </summary>
/// <param name="maxNesting">How many helpers may start inside each other. A deeper one starts once its callers have suspended.</param>
internal sealed class TaskRunner(int maxNesting)
{
    /// <summary>A constant, because it decides results. Without it, a helper that calls itself for ever would fill the heap.</summary>
    public const int MaxDepth = 5_000;

    // The compiler gives a method's builder no argument by which it could find its replay.
    [ThreadStatic]
    private static TaskRunner? s_current;

    private readonly Stack<Action> _awaiters = [];
    private readonly List<TaskScope> _made = [];
    private Queue<Action>? _deferred;
    private int _nesting;

    /// <summary>Null outside a replay.</summary>
    public static TaskRunner? Current => s_current;

    /// <summary>The method whose code runs now.</summary>
    public TaskScope? Running { get; private set; }

    /// <summary>The workflow's method and all helpers, in the order of their calls.</summary>
    public List<WorkflowTask> Methods { get; } = [];

    /// <summary>The exceptions that were thrown into a method, and have not left it.</summary>
    public HashSet<Exception> Caught => field ??= new(ReferenceEqualityComparer.Instance);

    /// <summary>What the await of the method that resumes next throws, although its task has not ended.</summary>
    public Exception? Interruption { get; set; }

    /// <summary>Whether the code has cancelled a task.</summary>
    public bool HasCancelled { get; set; }

    /// <summary>Whether an ended task drops an awaiter that code registers by hand, so that a settled step never counts as awaited.</summary>
    public bool IgnoresLateAwaiters { get; init; }

    /// <summary>Whether the methods run in the invariant culture. An older round must format its keys and arguments as it has before.</summary>
    public bool IsInvariant { get; init; }

    /// <summary>Whether the round began below <see cref="Wire.FeatureLevels.CheckedBlocks"/>, and so replays by the guessed blocks.</summary>
    public bool ReplaysGuesses { get; init; }

    /// <summary>The execution context of the command that runs the methods now. Null between commands.</summary>
    public ExecutionContext? Ambient { get; private set; }

    /// <summary>All that the methods have allocated. It differs between processes, so no result may depend on it.</summary>
    public long AllocatedBytes { get; private set; }

    public bool HasRoomToNest => _nesting < maxNesting;

    /// <summary>Runs an action, and then all methods that can continue.</summary>
    public void Run<TState>(TState state, Action<TState> action)
    {
        using var culture = CultureScope.Enter(IsInvariant);
        TaskRunner? outer = s_current;
        s_current = this;
        Ambient = ExecutionContext.Capture();
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            action(state);
            while (_awaiters.TryPop(out Action? next) || (_deferred is not null && _deferred.TryDequeue(out next)))
            {
                next();
            }
        }
        finally
        {
            s_current = outer;
            Ambient = null;
            AllocatedBytes += GC.GetAllocatedBytesForCurrentThread() - allocated;
        }
    }

    public void Wake(Action awaiters)
    {
        if (awaiters.HasSingleTarget)
        {
            _awaiters.Push(awaiters);
            return;
        }

        Delegate[] all = awaiters.GetInvocationList();
        for (int index = all.Length - 1; index >= 0; index--)
        {
            _awaiters.Push((Action)all[index]);
        }
    }

    public void Defer(Action start) => (_deferred ??= []).Enqueue(start);

    public TaskScope NewScope()
    {
        var scope = new TaskScope(Running);
        if (Running is not null)
        {
            _made.Add(scope);
        }

        return scope;
    }

    /// <returns>What <see cref="Leave"/> needs.</returns>
    public TaskScope? Enter(TaskScope method)
    {
        TaskScope? caller = Running;
        Running = method;
        _nesting++;
        return caller;
    }

    public void Leave(TaskScope? caller)
    {
        Place(AwaitPlace.Forward);
        Running = caller;
        _nesting--;
    }

    /// <summary>The tasks that the running method has made since it resumed belong to the block in which it now suspends.</summary>
    public void Place(AwaitPlace place)
    {
        while (_made.Count > 0 && _made[^1].Owner == Running)
        {
            _made[^1].Protect(place);
            _made.RemoveAt(_made.Count - 1);
        }
    }

    /// <summary>Whether a new task may be compensation, before its method has suspended and tells its block.</summary>
    public static bool IsCompensating(TaskScope made) => made.IsCompensation || made.Path.Any(scope => scope.IsHandling);

    /// <summary>For an exception that the engine throws: what was made before it is not part of the block that handles it.</summary>
    public void PlaceAllForward() => _made.Clear();
}

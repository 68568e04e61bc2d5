namespace Dike.Workflows;

/// <summary>Waits for all or the first of several tasks.</summary>
internal static class TaskGroups
{
    public static TGroup All<TGroup>(TGroup group, WorkflowTask[] tasks, Func<object?> collect)
        where TGroup : WorkflowTask
    {
        group.Members = tasks;
        int left = 1;
        foreach (WorkflowTask task in tasks.Where(one => !one.IsCompleted))
        {
            left++;
            task.Continuations += Count;
        }

        Count();
        return group;

        void Count()
        {
            if (--left == 0)
            {
                Exception? failure = FailureOf(tasks);
                Array.ForEach(tasks, task => group.Scope.NoteCancel(task.Scope.ThrownCancel));
                if (Array.Exists(tasks, task => task.Scope.HasActed))
                {
                    group.Scope.NoteAction();
                }

                group.End(failure is null ? collect() : null, failure);
            }
        }
    }

    public static WorkflowTask<T> Any<T>(T[] tasks)
        where T : WorkflowTask
    {
        if (tasks.Length == 0)
        {
            throw new ArgumentException("WhenAny needs at least one task.", nameof(tasks));
        }

        var group = new WorkflowTask<T> { Members = [.. tasks] };
        OnFirstEnd(tasks, Decide);
        return group;

        // A winner that has failed throws here, or "if (winner == approval)" would take a cancel for an approval.
        void Decide()
        {
            T winner = tasks.First(task => task.HasEnded);
            foreach (WorkflowTask part in group.Parts())
            {
                part.Scope.HasLostRace = true;
            }

            group.Scope.NoteCancel(winner.Scope.ThrownCancel);
            group.End(winner, winner.Failure);
        }
    }

    /// <summary>Ends with the first of the tasks, and never throws.</summary>
    public static WorkflowTask FirstEnd(WorkflowTask[] tasks)
    {
        var group = new WorkflowTask();
        OnFirstEnd(tasks, () => group.End(null));
        return group;
    }

    private static void OnFirstEnd(WorkflowTask[] tasks, Action action)
    {
        if (Array.Exists(tasks, task => task.IsCompleted))
        {
            action();
        }
        else
        {
            Array.ForEach(tasks, task => task.Continuations += Run);
        }

        void Run()
        {
            Array.ForEach(tasks, task => task.Continuations -= Run);
            action();
        }
    }

    /// <summary>A cancel or a refusal throws only once, so a failure that the workflow may catch must not hide it.</summary>
    private static Exception? FailureOf(WorkflowTask[] tasks)
    {
        Exception[] failures = [.. tasks.Select(task => task.Failure).OfType<Exception>().Distinct().OrderBy(IsNoRefusal)];
        Exception[] causes = Array.ConvertAll(failures, failure => (failure as DikeWorkflowRefusedException)?.Cause ?? failure);
        if (causes is [WorkflowStepException first, .. var rest])
        {
            first.Steps.AddRange(rest.OfType<WorkflowStepException>().SelectMany(other => other.Steps));
        }

        if (failures.OfType<WorkflowCancelledException>().FirstOrDefault() is not { } cancel)
        {
            return failures.FirstOrDefault();
        }

        if (cancel.MayHaveHappened || !Array.Exists(causes, IsUncertain))
        {
            return cancel;
        }

        return new WorkflowCancelledException { MayHaveHappened = true };
    }

    private static bool IsNoRefusal(Exception failure) => failure is not DikeWorkflowRefusedException;

    private static bool IsUncertain(Exception failure) =>
        failure is WorkflowCancelledException { MayHaveHappened: true } or WorkflowStepException { MayHaveHappened: true };
}

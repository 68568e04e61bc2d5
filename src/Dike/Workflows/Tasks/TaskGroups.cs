namespace Dike.Workflows;

/// <summary>Waits for all or the first of several tasks.</summary>
internal static class TaskGroups
{
    public static TGroup All<TGroup>(TGroup group, WorkflowTask[] tasks, Func<object?> collect)
        where TGroup : WorkflowTask
    {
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

        var group = new WorkflowTask<T>();
        if (Array.Exists(tasks, task => task.IsCompleted))
        {
            Decide();
        }
        else
        {
            Array.ForEach(tasks, task => task.Continuations += Decide);
        }

        return group;

        // A winner that has failed throws here, or "if (winner == approval)" would take a cancel for an approval.
        void Decide()
        {
            Array.ForEach(tasks, task => task.Continuations -= Decide);
            T winner = tasks.First(task => task.HasEnded);
            group.End(winner, winner.Failure);
        }
    }

    /// <summary>A cancel throws only once, so a failure that the workflow may catch must not hide it.</summary>
    private static Exception? FailureOf(WorkflowTask[] tasks)
    {
        Exception[] failures = [.. tasks.Select(task => task.Failure).OfType<Exception>().Distinct()];
        if (failures is [WorkflowStepException first, .. var rest])
        {
            first.Steps.AddRange(rest.OfType<WorkflowStepException>().SelectMany(other => other.Steps));
        }

        return failures.OfType<WorkflowCancelledException>().FirstOrDefault() ?? failures.FirstOrDefault();
    }
}

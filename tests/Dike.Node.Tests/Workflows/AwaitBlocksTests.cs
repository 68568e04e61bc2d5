using Dike.Workflows;

namespace Dike.Node.Tests.Workflows;

/// <summary>Compares the generator's list of blocks with the numbers that the compiler gives to awaits. Each await says where it stands.</summary>
public sealed class AwaitBlocksTests
{
    private static readonly Func<AwaitBlocksTests, WorkflowTask> InField = static async test =>
    {
        try
        {
            await test.Forward();
        }
        finally
        {
            await test.Finally();
        }
    };

    private readonly Queue<(WorkflowTask<bool> Task, BlockKind Block, bool Value)> _open = [];

    [Fact]
    public void Loops() => Assert.Equal(13, Check(LoopsAsync));

    [Fact]
    public void Branches() => Assert.Equal(14, Check(BranchesAsync));

    [Fact]
    public void NestedFunctions() => Assert.Equal(12, Check(NestedAsync<int>));

    private static async WorkflowTask ThrowAsync(WorkflowTask task)
    {
        await task;
        throw new IOException();
    }

    private WorkflowTask<bool> Forward(bool value = true) => Step(BlockKind.Forward, value);

    private WorkflowTask<bool> Catch() => Step(BlockKind.Catch, true);

    private WorkflowTask<bool> Finally(bool value = true) => Step(BlockKind.Compensation, value);

    private WorkflowTask<bool> Step(BlockKind block, bool value)
    {
        var task = new WorkflowTask<bool>();
        _open.Enqueue((task, block, value));
        return task;
    }

    /// <returns>How many awaits it has compared.</returns>
    private int Check(Func<WorkflowTask> method)
    {
        var runner = new TaskRunner(maxNesting: 64);
        WorkflowTask? whole = null;
        runner.Run(method, start => whole = start());
        int count = 0;
        for (; _open.TryDequeue(out (WorkflowTask<bool> Task, BlockKind Block, bool Value) next); count++)
        {
            Assert.Equal((count, next.Block), (count, next.Task.Scope.Path.Max(scope => scope.Block)));
            runner.Run(next, step => step.Task.End(step.Value));
        }

        Assert.True(whole is { HasEnded: true, Failure: null });
        return count;
    }

    private async WorkflowTask LoopsAsync()
    {
        for (int round = await Forward() ? 0 : 1; await Forward(round < 1); round += await Forward() ? 1 : 0)
        {
            bool goesOn = true;
            while (await Forward(goesOn))
            {
                try
                {
                    goesOn = false;
                }
                finally
                {
                    do
                    {
                        await Finally();
                    }
                    while (await Finally(false));
                }
            }
        }

        foreach (bool item in (bool[])[await Forward()])
        {
            try
            {
                await Forward(item);
                continue;
            }
            finally
            {
                await Finally(await Finally());
            }
        }

        await Forward();
    }

    private async WorkflowTask BranchesAsync()
    {
        foreach (int choice in (int[])[2, 1])
        {
            using var scope = new MemoryStream();
            switch (choice)
            {
                case 1 when await Forward():
                    try
                    {
                        await ThrowAsync(Forward());
                    }
                    catch (InvalidOperationException)
                    {
                        await Catch();
                    }
                    catch (IOException) when (choice > 0)
                    {
                        try
                        {
                            await Catch();
                        }
                        finally
                        {
                            await Finally();
                        }

                        await Catch();
                    }
                    finally
                    {
                        await Finally();
                    }

                    break;
                case 2 when await Forward():
                    _ = await Forward(false) || await Forward() ? await Forward() : await Forward();
                    break;
            }

            _ = choice switch { 1 when await Forward() => await Forward(), _ => await Forward() };
        }

        await Forward();
    }

    private async WorkflowTask NestedAsync<T>()
    {
        await Local(default);
        await Apply(async () =>
        {
            try
            {
                await Forward();
            }
            finally
            {
                await Apply(() => Finally());
            }
        });
        await Apply(async () =>
        {
            await Forward();
            await Forward();
        });
        await InField(this);
        await new Box<T>.Lid(this).CloseAsync();
        await FileLocal.RunAsync(() => Forward(), () => Finally());

        static WorkflowTask Apply(Func<WorkflowTask> work) => work();

        async WorkflowTask<T?> Local(T? value)
        {
            try
            {
                await Forward();
                return value;
            }
            finally
            {
                await Finally();
            }
        }
    }

    private static class Box<T>
    {
        public sealed class Lid(AwaitBlocksTests test)
        {
            public async WorkflowTask CloseAsync()
            {
                try
                {
                    await ThrowAsync(test.Forward());
                }
                catch (IOException)
                {
                    await test.Catch();
                }
            }
        }
    }
}

file static class FileLocal
{
    public static async WorkflowTask RunAsync(Func<WorkflowTask> body, Func<WorkflowTask> cleanUp)
    {
        try
        {
            await body();
        }
        finally
        {
            await cleanUp();
        }
    }
}

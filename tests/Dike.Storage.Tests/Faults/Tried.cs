namespace Dike.Storage.Tests.Faults;

/// <summary>Says in the output of a test how much it has tried: a loop that ends too early would pass as well, and the sums are published. The runner shows it with <c>-showLiveOutput</c>.</summary>
internal static class Tried
{
    /// <summary>The distance between the fault points of a long sweep. A prime, so that it does not keep hitting the same step of a cycle.</summary>
    public static int Stride { get; } = Tier.Pick(quick: 7, full: 1);

    public static void CrashPoints(int count) => Say(count, "crash points");

    public static void TornWrites(int count) => Say(count, "torn writes");

    public static void FailedCalls(int count) => Say(count, "failed calls");

    public static void Damages(int count) => Say(count, "damages");

    private static void Say(int count, string what)
    {
        Assert.True(count > 0, $"no {what} were tried");
        TestContext.Current.TestOutputHelper?.WriteLine($"Tried: {count} {what}.");
    }
}

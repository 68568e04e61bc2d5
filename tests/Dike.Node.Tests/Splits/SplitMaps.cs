using Dike.Node.Directory;
using Dike.Node.Planning;
using Dike.Node.Tests.Planning;
using Dike.Wire;

namespace Dike.Node.Tests.Splits;

/// <summary>Directories of three nodes and a ring "r", and the steps of its splits.</summary>
internal static class SplitMaps
{
    public static DirectoryMachine Of(int partitions)
    {
        DirectoryMachine directory = Layouts.Directory(3, partitions, zones: 3);
        directory.Change(layout => layout.Plan().Finish());
        return directory;
    }

    public static void Change(this DirectoryMachine directory, Func<ClusterLayout, ClusterLayout> change) =>
        Assert.False(directory.Update(directory.Version, change(directory.Layout!)).IsRejected);

    public static SplitRuling Judge(this DirectoryMachine directory, ClusterAction action, int count = 0, string ring = "r", string away = "") =>
        SplitOrders.Judge(new ClusterOrder(action) { Ring = ring, Number = count }, ClusterMap.Of(directory), directory.Layout!.Facts(away));

    /// <summary>Orders a split, and commits its phases up to one.</summary>
    public static DirectoryMachine SplitUntil(this DirectoryMachine directory, DikeSplitPhase last, int count)
    {
        RingSplit split = directory.Judge(ClusterAction.Split, count).Step!;
        for (DikeSplitPhase phase = DikeSplitPhase.Preparing; phase <= last; phase++)
        {
            Assert.True(directory.TryStep(split with { Phase = phase }));
        }

        return directory;
    }

    public static bool TryStep(this DirectoryMachine directory, RingSplit step) => !directory.Split(directory.Version, step).IsRejected;
}

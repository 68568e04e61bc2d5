using Dike.Wire;

namespace Dike.Tests.Wire;

/// <summary>Compares frames by content: records compare arrays and memory by reference.</summary>
internal static class FrameAssert
{
    public static void Same(Frame expected, Frame actual)
    {
        switch (expected, actual)
        {
            case (Hello x, Hello y):
                Assert.Equal(x with { EarlierStarts = [] }, y with { EarlierStarts = [] });
                Assert.Equal(x.EarlierStarts, y.EarlierStarts);
                break;
            case (Welcome x, Welcome y):
                Assert.Equal(x with { EarlierStarts = [] }, y with { EarlierStarts = [] });
                Assert.Equal(x.EarlierStarts, y.EarlierStarts);
                break;
            case (Call x, Call y):
                Assert.Equal(x with { Arguments = default }, y with { Arguments = default });
                Assert.Equal(x.Arguments.ToArray(), y.Arguments.ToArray());
                break;
            case (CallResult x, CallResult y):
                Assert.Equal(x with { Value = default }, y with { Value = default });
                Assert.Equal(x.Value.ToArray(), y.Value.ToArray());
                break;
            case (BackupCall x, BackupCall y):
                Assert.Equal(x with { Payload = default }, y with { Payload = default });
                Assert.Equal(x.Payload.ToArray(), y.Payload.ToArray());
                break;
            case (ReplicasCompared x, ReplicasCompared y):
                Assert.Equal(x with { Checks = [] }, y with { Checks = [] });
                Assert.Equal(x.Checks, y.Checks);
                break;
            case (StatusPage x, StatusPage y):
                Assert.Equal(x with { Groups = [], Notices = NodeNotices.None }, y with { Groups = [], Notices = NodeNotices.None });
                Assert.Equal(x.Notices.Findings, y.Notices.Findings);
                Assert.Equal(x.Notices.Warnings, y.Notices.Warnings);
                Assert.Equal(x.Groups, y.Groups);
                break;
            case (Routes x, Routes y):
                Assert.Equal((x.Correlation, x.Table.Version), (y.Correlation, y.Table.Version));
                Assert.Equal(x.Table.Nodes, y.Table.Nodes);
                Assert.Equal(Flat(x.Table), Flat(y.Table));
                Assert.Equal(x.Table.Rings.Select(ring => ring.Earlier.ToArray()), y.Table.Rings.Select(ring => ring.Earlier.ToArray()));
                break;
            default:
                Assert.Equal(expected, actual);
                break;
        }
    }

    private static IEnumerable<string> Flat(RoutingTable table) =>
        from ring in table.Rings
        from partition in ring.Partitions
        select $"{ring.Name} {ring.Machine} {partition.Group} [{string.Join(' ', partition.Members)}] {partition.Leader ?? "-"}";
}

using Dike.Settings;
using Dike.Transport;

namespace Dike.Node;

/// <summary>Checks a node's addresses, alone and against each other, and rewrites them as <c>host:port</c>.</summary>
internal static class AddressCheck
{
    private const string SeedsPath = "Dike:Cluster:Seeds";
    private const string AdvertisePath = "Dike:Node:Advertise";

    public static List<SettingProblem> Problems(NodeOptions node, IList<string> seeds)
    {
        List<SettingProblem> problems = SeedProblems(seeds);
        AddressSetting? listen = AddressSetting.Parse(node.Listener?.Address ?? node.Listen);
        if (listen is null)
        {
            problems.Add(new(
                "Dike:Node:Listen",
                $"is {SettingText.Quote(node.Listen)}: give one host:port, as 127.0.0.1:7400, [::1]:7400, or 0.0.0.0:7400 for all interfaces"));
        }

        AddressSetting? advertise = AddressSetting.ParseRemote(node.Advertise);
        if (node.Advertise is not null && advertise is null)
        {
            problems.Add(new(AdvertisePath, $"is {SettingText.Quote(node.Advertise)}: {AddressSetting.Advice}"));
        }

        if (listen is { Canonical.Port: not AddressSetting.DefaultPort })
        {
            // A missing port could mean the default or the port that the node listens on.
            string conflict = $"but the node listens on {listen.Text} and the default port is {AddressSetting.DefaultPort}: add the port";
            if (advertise is { HasPort: false })
            {
                problems.Add(new(AdvertisePath, $"is {SettingText.Quote(node.Advertise)}, {conflict}"));
            }

            AddressSetting[] addresses = [.. seeds.SelectMany(AddressSetting.ValidItems)];
            if (addresses.Length > 0 && !addresses.Any(seed => seed.HasPort))
            {
                problems.Add(new(SeedsPath, $"is {SettingText.Quote(string.Join(", ", seeds))}, {conflict}"));
            }
        }

        return problems;
    }

    /// <summary>Rewrites addresses that have no <see cref="Problems"/>. A second call changes nothing.</summary>
    public static void Normalize(NodeOptions node, IList<string> seeds)
    {
        AddressSetting[] addresses = [.. seeds.SelectMany(AddressSetting.ValidItems)];
        if (!seeds.SequenceEqual(addresses.Select(seed => seed.Text)))
        {
            seeds.Clear();
            Array.ForEach(addresses, seed => seeds.Add(seed.Text));
        }

        node.Listen = AddressSetting.Parse(node.Listen)?.Text ?? node.Listen;
        if (AddressSetting.Parse(node.Advertise) is { } advertise)
        {
            // Clients tell nodes apart by the string, so one node has one spelling.
            node.Advertise = (Array.Find(addresses, seed => seed.Canonical == advertise.Canonical) ?? advertise).Text;
        }
    }

    private static List<SettingProblem> SeedProblems(IList<string> seeds)
    {
        List<SettingProblem> problems = [];
        Dictionary<HostAndPort, string> seen = [];
        foreach ((int index, string list) in seeds.Index())
        {
            string path = seeds.Count == 1 ? SeedsPath : $"{SeedsPath}:{index}";
            problems.AddRange(AddressSetting.InvalidItems(list).Select(item => new SettingProblem(path, $"is {item}: {AddressSetting.Advice}")));
            foreach (string item in SettingText.SplitList(list))
            {
                if (AddressSetting.ParseRemote(item) is { } seed && !seen.TryAdd(seed.Canonical, item))
                {
                    problems.Add(new(path, $"has '{item}', which is already listed as '{seen[seed.Canonical]}': list every node once"));
                }
            }
        }

        if (problems.Count == 0 && seen.Count > 32)
        {
            problems.Add(new(SeedsPath, $"lists {seen.Count} nodes: a cluster has at most 32"));
        }

        return problems;
    }
}

using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;

namespace Dike.EndToEnd.Tests;

/// <summary>What a platform gives one node: its name in DNS, the path of its persistent disk, and its environment.</summary>
internal sealed record DeployedNode(string Host, string Volume, Dictionary<string, string> Settings);

/// <summary>Reads the Bank sample's deployment files, and expands them as their platforms do.</summary>
internal static class DeploymentFiles
{
    /// <summary>What the operator has put into the Secret, the variable or the environment file.</summary>
    public const string Secret = "7f3a91c4e85b06d2f1a7c93e5b80d4f6";

    private const string Namespace = "shop";

    public static JsonNode StatefulSet => Spec("StatefulSet");

    public static JsonNode Container => StatefulSet["template"]!["spec"]!["containers"]![0]!;

    public static JsonObject ComposeServices => Yaml("compose.yaml").Single()["services"]!.AsObject();

    public static JsonNode Spec(string kind, string name = "bank") =>
        Yaml("kubernetes.yaml").Single(one => $"{one["kind"]}" == kind && $"{one["metadata"]!["name"]}" == name)["spec"]!;

    public static string Unit(string key) => Assignments(Read("bank.service"), "(?!Environment)")[key];

    public static DeployedNode Pod(int ordinal)
    {
        Dictionary<string, string> settings = Image(), declared = [];
        Dictionary<string, string> fields = new() { ["metadata.name"] = $"bank-{ordinal}", ["metadata.namespace"] = Namespace };
        foreach (JsonNode? variable in Container["env"]!.AsArray())
        {
            string name = $"{variable!["name"]}";
            settings[name] = declared[name] = variable["valueFrom"] is { } source
                ? (source["secretKeyRef"] is null ? fields[$"{source["fieldRef"]!["fieldPath"]}"] : Secret)
                : Regex.Replace($"{variable["value"]}", @"\$\((\w+)\)", match => declared[match.Groups[1].Value]);
        }

        return new($"bank-{ordinal}.{StatefulSet["serviceName"]}.{Namespace}.svc", $"{Container["volumeMounts"]![0]!["mountPath"]}", settings);
    }

    public static DeployedNode ComposeService(int index)
    {
        (string name, JsonNode? service) = ComposeServices.GetAt(index);
        Dictionary<string, string> settings = Image();
        foreach ((string key, JsonNode? value) in service!["environment"]!.AsObject())
        {
            settings[key] = Regex.Replace($"{value}", @"^\$\{DIKE_SECRET:\?.*\}$", Secret);
        }

        return new(name, $"{service["volumes"]![0]}".Split(':')[1], settings);
    }

    public static DeployedNode SystemdMachine(int index)
    {
        string unit = Read("bank.service")
            .Replace("%H", $"bank-{index}", StringComparison.Ordinal)
            .Replace("EnvironmentFile=/etc/bank.env", $"Environment=Dike__Cluster__Secret={Secret}", StringComparison.Ordinal);
        return new($"bank-{index}", $"/var/lib/{Unit("StateDirectory")}", Assignments(unit, "Environment="));
    }

    private static Dictionary<string, string> Image() => Assignments(Read("Dockerfile"), "ENV ");

    private static Dictionary<string, string> Assignments(string text, string prefix) =>
        Regex.Matches(text, $@"(?m)^{prefix}(\w+)=([^\r\n]*)").ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);

    private static string Read(string file) => File.ReadAllText(Path.Combine(SampleProcess.Root, "samples", "Bank", "deploy", file));

    private static IEnumerable<JsonNode> Yaml(string file)
    {
        var parser = new MergingParser(new Parser(new StringReader(Read(file))));
        parser.Consume<StreamStart>();
        while (parser.Accept<DocumentStart>(out _))
        {
            yield return JsonSerializer.SerializeToNode(new Deserializer().Deserialize(parser))!;
        }
    }
}

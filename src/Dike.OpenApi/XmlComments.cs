using System.Reflection;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Dike.AspNetCore.Api;

namespace Dike.OpenApi;

/// <summary>
/// Finds comments in the documentation files of a machine, its base classes and its types. As generated strings, they would change the hash
/// of their library with every edit.
/// </summary>
internal sealed class XmlComments(ApiMachine machine)
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<string, XElement>> Files = [];

    private IEnumerable<Type> Levels
    {
        get
        {
            for (Type? level = machine.Type; level is not null && level != typeof(object); level = level.BaseType)
            {
                yield return level.IsGenericType ? level.GetGenericTypeDefinition() : level;
            }
        }
    }

    public static string? TextOf(XElement? element) =>
        element is null ? null : string.Join(' ', Flatten(element).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    public static string? OfParameter(XElement? owner, string name) => TextOf(owner?.Elements("param").FirstOrDefault(one => NameOf(one) == name));

    public XElement? Of(ApiMethod method)
    {
        if (machine.Json.DeclarationOf(method.Contract.Name) is { } id)
        {
            return Find(id.Split('(')[0]).FirstOrDefault(one => NameOf(one) == id);
        }

        // Overloads that are handlers too have other wire names.
        return Levels.SelectMany(level => Find($"M:{level.FullName!.Replace('+', '.')}.{method.Contract.Name}"))
            .ExceptBy(machine.Contract.Methods.Select(one => machine.Json.DeclarationOf(one.Name)), NameOf)
            .FirstOrDefault(one => one.Element("inheritdoc") is null);
    }

    public static string? SummaryOf(Type type) => TextOf(Files.GetValue(type.Assembly, Read)["T:" + IdOf(type)].FirstOrDefault()?.Element("summary"));

    public static string? SummaryOf(MemberInfo? member)
    {
        if (member?.DeclaringType is not { } type)
        {
            return null;
        }

        string id = $"{(member is FieldInfo ? 'F' : 'P')}:{IdOf(type)}.{member.Name}";
        return TextOf(Files.GetValue(type.Assembly, Read)[id].FirstOrDefault()?.Element("summary"));
    }

    private static string IdOf(Type type) => (type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName!.Replace('+', '.');

    private static string NameOf(XElement element) => element.Attribute("name")?.Value ?? "";

    private static string Flatten(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { IsEmpty: true, FirstAttribute: { } link } when link.Name == "href" => link.Value,
        XElement { IsEmpty: true, FirstAttribute.Value: { } target } => $"`{target.Split('(')[0].Split('.', ':')[^1].Split('`')[0]}`",
        XElement { Name.LocalName: "c" or "code" } code => $"`{code.Value}`",
        XElement element => string.Concat(element.Nodes().Select(Flatten)) + (element.Name.LocalName is "para" or "br" or "item" ? " " : ""),
        _ => "",
    };

    private static ILookup<string, XElement> Read(Assembly assembly)
    {
        string path = Path.Combine(AppContext.BaseDirectory, assembly.GetName().Name + ".xml");
        IEnumerable<XElement> members = File.Exists(path)
            ? XElement.Parse(File.ReadAllText(path), LoadOptions.PreserveWhitespace).Descendants("member")
            : [];
        return members.ToLookup(member => NameOf(member).Split('(')[0]);
    }

    private IEnumerable<XElement> Find(string id) => Levels.SelectMany(level => Files.GetValue(level.Assembly, Read)[id]);
}

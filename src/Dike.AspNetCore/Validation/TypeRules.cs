using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using Dike.AspNetCore.Json;

namespace Dike.AspNetCore.Validation;

/// <summary>A property or field that validation reads.</summary>
internal sealed record RuledMember(MemberRules Rules, string JsonName, Type Type, Func<object, object?> Read);

/// <summary>The validation attributes of one of the user's types and of its members. Thread-safe.</summary>
internal sealed class TypeRules
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
    private const string Justification = "Generated JSON metadata keeps the members, and the app refuses to start if a rule is lost.";

    private readonly JsonForms _forms;

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Justification)]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Justification)]
    public TypeRules(Type type, JsonForms forms)
    {
        _forms = forms;
        List<MemberInfo> members = [];
        List<ParameterInfo> parameters = [];
        for (Type? level = type; level is not null && !JsonPlace.IsOfPlatform(level); level = level.BaseType)
        {
            members.AddRange(level.GetProperties(Declared).Where(one => one.GetMethod?.GetParameters() is []));
            members.AddRange(level.GetFields(Declared));
            parameters.AddRange(level.GetConstructors(Declared).SelectMany(constructor => constructor.GetParameters()));
        }

        ILookup<string, ParameterInfo> byName = parameters.ToLookup(one => one.Name?.TrimStart('_') ?? "", StringComparer.OrdinalIgnoreCase);
        Own = new MemberRules(type.Name, type, Attribute.GetCustomAttributes(type, inherit: true));
        Members = Own.IsSkipped ? [] : [.. members.DistinctBy(one => one.Name).Select(one => Describe(one, members, byName)).OfType<RuledMember>()];
        ValidatesItself = !Own.IsSkipped && type.IsAssignableTo(typeof(IValidatableObject));
    }

    /// <summary>The attributes of the class.</summary>
    public MemberRules Own { get; }

    public RuledMember[] Members { get; }

    public bool ValidatesItself { get; }

    public bool HasAny => ValidatesItself || Own.Attributes.Length > 0 || Members.Any(member => member.Rules.Attributes.Length > 0);

    public RuledMember? Find(string name) => Array.Find(Members, member => member.Rules.Name == name);

    /// <summary>The name in C# of a member, also if this is the field behind a property.</summary>
    private static string NameOf(MemberInfo member) => member.Name.StartsWith('<') ? member.Name[1..].Split('>')[0] : member.Name;

    private static bool IsPublic(MemberInfo member) => member is PropertyInfo { GetMethod.IsPublic: true } or FieldInfo { IsPublic: true };

    private static bool Match(MemberInfo one, MemberInfo other) =>
        NameOf(one).TrimStart('_').Equals(NameOf(other).TrimStart('_'), StringComparison.OrdinalIgnoreCase);

    private RuledMember? Describe(MemberInfo member, List<MemberInfo> all, ILookup<string, ParameterInfo> parameters)
    {
        Type type = (member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType;
        List<Attribute> attributes = [.. Attribute.GetCustomAttributes(member, inherit: true)];

        // An attribute on a constructor's parameter belongs to the public member of that name, or else to the private one.
        if (IsPublic(member) || !all.Exists(other => IsPublic(other) && Match(member, other)))
        {
            attributes.AddRange(MemberRules.Inherit(parameters[NameOf(member).TrimStart('_')]));
        }

        var rules = new MemberRules(NameOf(member), type, attributes);
        bool isIgnored = attributes.Exists(one => one is JsonIgnoreAttribute { Condition: JsonIgnoreCondition.Always });
        bool isInJson = !isIgnored && (IsPublic(member) || attributes.Exists(one => one is JsonIncludeAttribute));
        if (rules.IsSkipped || type.IsByRefLike || (!isInJson && rules.Attributes.Length == 0))
        {
            return null;
        }

        string name = attributes.OfType<JsonPropertyNameAttribute>().FirstOrDefault()?.Name ?? _forms.NameOf(NameOf(member));
        return new(rules, name, type, member is PropertyInfo property ? property.GetValue : ((FieldInfo)member).GetValue);
    }
}

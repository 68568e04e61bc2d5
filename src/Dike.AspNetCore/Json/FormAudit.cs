using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Dike.AspNetCore.Json;

/// <summary>Finds the types for which System.Text.Json would fail every request, or lose their data.</summary>
internal static class FormAudit
{
    private const string Converter = "give it a JsonConverter";

    /// <summary>Each type with its fault, as the second half of a sentence.</summary>
    public static IEnumerable<(Type Type, string Fault)> FaultsOf(JsonForms forms, JsonTypeInfo root) =>
        from info in forms.Reach(root)
        let fault = FaultOf(forms, info)
        where fault is not null
        select (info.Type, fault);

    private static string? FaultOf(JsonForms forms, JsonTypeInfo info)
    {
        Type type = info.Type;
        bool isGrid = type.IsArray && !type.IsSZArray;
        bool isHeap = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(PriorityQueue<,>);
        if ((isGrid || isHeap) && !forms.HasConverterOfApp(type))
        {
            return $"has no form in JSON. Use a list, or {Converter}";
        }

        if (info.Kind != JsonTypeInfoKind.Object)
        {
            return null;
        }

        if (forms.Stored.HasSurrogate(type))
        {
            return $"has a surrogate, which System.Text.Json does not use. Use the surrogate's type, or {Converter}";
        }

        bool IsLost(Subclass subclass) => subclass.Type is null && !type.IsDefined(typeof(JsonDerivedTypeAttribute));
        if (Array.Find(forms.Stored.SubclassesOf(type), IsLost) is { } lost)
        {
            return $"has the subclass {lost.Name}, which reflection does not find. List its subclasses with [JsonDerivedType]";
        }

        return forms.IsInput && !type.IsAbstract ? FaultOfConstructor(forms, info) ?? FaultOfMembers(forms, info) : null;
    }

    /// <summary>C# can fill a collection or an object through a getter. System.Text.Json skips what a caller sends for it.</summary>
    private static string? FaultOfMembers(JsonForms forms, JsonTypeInfo info) =>
        forms.Stored.Containers(info).FirstOrDefault(property => IsSkipped(property, info)) is { } lost
            ? $"would lose what a caller sends for '{lost.Name}', because System.Text.Json cannot set it. Give it a public init accessor"
            : null;

    private static bool IsSkipped(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        if (property is not { Set: null, AssociatedParameter: null } || !owner.Options.TryGetTypeInfo(property.PropertyType, out JsonTypeInfo? value))
        {
            return false;
        }

        bool isCollection = value.Kind != JsonTypeInfoKind.Object;
        bool isMutable = value.CreateObject is not null && (isCollection || value.Properties.Any(one => one.Set is not null));
        if (JsonForms.CanSet(property, owner))
        {
            // Where the options only prefer to populate, they are ignored for what cannot be populated.
            return !isMutable || owner.CreateObject is null;
        }

        // A private setter says that callers must not choose the value, unless they can change it anyway.
        return property.AttributeProvider is PropertyInfo { CanWrite: true } ? isMutable && !property.IsGetNullable : isMutable || isCollection;
    }

    private static string? FaultOfConstructor(JsonForms forms, JsonTypeInfo info)
    {
        ParameterInfo[] parameters = (info.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters() ?? [];
        if (info.CreateObject is null && !info.Properties.Any(property => property.AssociatedParameter is not null) && parameters.Length == 0)
        {
            return $"has no constructor that System.Text.Json can choose. Mark one with [JsonConstructor], or {Converter}";
        }

        IEnumerable<JsonParameterInfo> associated = info.Properties.Select(one => one.AssociatedParameter).OfType<JsonParameterInfo>();
        int[] bound = [.. associated.Where(one => !one.IsMemberInitializer).Select(one => one.Position)];
        if (info.CreateObject is null && Array.Find(parameters, parameter => !bound.Contains(parameter.Position)) is { } unbound)
        {
            return $"has no public property with the name and type of its constructor's parameter '{unbound.Name}'. Add one, or {Converter}";
        }

        return forms.Stored.LeftZero(info).FirstOrDefault(property => property.Set is null) is { } unset
            ? $"would lose '{unset.Name}', because only its constructor sets that. Mark the constructor with [JsonConstructor]"
            : null;
    }
}

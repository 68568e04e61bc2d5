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

        return forms.IsInput && !type.IsAbstract ? FaultOfConstructor(forms, info) : null;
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

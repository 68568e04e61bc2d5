using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Json;

/// <summary>A class that a contract lists for a base type.</summary>
/// <param name="Name">Its <c>$type</c>.</param>
/// <param name="OldNames">Those that callers may still send.</param>
/// <param name="Type">Null if reflection does not find it.</param>
internal sealed record Subclass(string Name, string[] OldNames, Type? Type);

/// <summary>What a machine's contract says about the user's types, and reflection does not. Thread-safe.</summary>
internal sealed class StoredTypes
{
    private readonly Assembly _assembly;
    private readonly WebJson _notes;
    private readonly ILookup<string, Layout> _layouts;
    private readonly ConcurrentDictionary<Type, Subclass[]> _subclasses = [];

    public StoredTypes(Type machine, MachineSchema schema, WebJson notes)
    {
        var reader = new LayoutReader(schema, schema);
        IEnumerable<Layout> roots = schema.Sheet.Methods.SelectMany(line => new[] { reader.Arguments(line), reader.Result(line) });
        _assembly = machine.Assembly;
        _notes = notes;
        _layouts = roots.SelectMany(WebJson.Reach).Distinct().Where(layout => layout.Type.StartsWith('{'))
            .ToLookup(layout => TypeNames.BareOf(layout.Type));
    }

    /// <summary>Whether Dike stores a surrogate in its place. That is the only member with the id 0.</summary>
    public bool HasSurrogate(Type type) => _layouts[TypeNames.BareOf(type)].Any(layout => layout is { HasMembers: true, Members: [{ Id: 0 }] });

    /// <summary>
    /// Unless it is marked, System.Text.Json ignores the constructor of a struct. These are the properties that would then stay zero, although
    /// a C# caller must give them a value or gets another default.
    /// </summary>
    public IEnumerable<JsonPropertyInfo> LeftZero(JsonTypeInfo info)
    {
        if (!info.Type.IsValueType || info.ConstructorAttributeProvider is not null)
        {
            return [];
        }

        IEnumerable<string> names =
            from member in _layouts[TypeNames.BareOf(info.Type)].Take(1).SelectMany(_notes.MembersOf)
            where member.Default is null || !member.Default.AsSpan().SequenceEqual(member.Layout.Zero())
            select member.Name;
        return info.Properties.Where(property => property is { Get: not null, AttributeProvider: MemberInfo declared }
            && names.Contains(declared.Name, StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>The properties that show a stored collection or object. If one is stored under another name, any collection may show it.</summary>
    public IEnumerable<JsonPropertyInfo> Containers(JsonTypeInfo info)
    {
        WebMember[] stored =
        [
            .. _layouts[TypeNames.BareOf(info.Type)].Take(1).SelectMany(_notes.MembersOf)
                .Where(member => member.Layout.Form is LayoutForm.Collection or LayoutForm.Class && !member.Layout.IsBytes),
        ];
        bool hasHidden = stored.Any(member => member.Layout.Form == LayoutForm.Collection && !info.Properties.Any(one => Shows(one, member)));
        return info.Properties.Where(property => property.Get is not null && (stored.Any(member => Shows(property, member))
            || (hasHidden && property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable)))));

        static bool Shows(JsonPropertyInfo property, WebMember member) =>
            member.Name.Equals((property.AttributeProvider as MemberInfo)?.Name, StringComparison.OrdinalIgnoreCase);
    }

    public Subclass[] SubclassesOf(Type type) => _subclasses.GetOrAdd(type, FindSubclasses);

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The machine's codecs keep each subclass, and a missing one is refused.")]
    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException error)
        {
            return error.Types.OfType<Type>();
        }
    }

    /// <summary>A generic subclass takes the type arguments of its base type.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "The machine's codecs use the same type.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The machine's codecs use the same type.")]
    private static Type? Close(Type subclass, Type type)
    {
        try
        {
            Type closed = subclass.IsGenericTypeDefinition ? subclass.MakeGenericType(type.GenericTypeArguments) : subclass;
            return closed.IsAssignableTo(type) ? closed : null;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    private Subclass[] FindSubclasses(Type type)
    {
        if (type.IsSealed || _layouts[TypeNames.BareOf(type)].SelectMany(layout => layout.Cases).ToArray() is not [_, ..] cases)
        {
            return [];
        }

        ILookup<string, Type> known = new[] { _assembly, type.Assembly }.Distinct().SelectMany(TypesOf).ToLookup(TypeNames.BareOf);
        LayoutMember[] distinct = [.. cases.DistinctBy(one => TypeNames.BareOf(one.Layout.Type))];
        IEnumerable<Subclass> found =
            from one in distinct
            let candidates = known[TypeNames.BareOf(one.Layout.Type)]
            let closed = candidates.Select(candidate => Close(candidate, type)).FirstOrDefault(candidate => candidate is not null)

            // Another use of a generic base type can have subclasses that this one lacks.
            where closed is not null || !candidates.Any() || candidates.Any(candidate => candidate.IsGenericTypeDefinition)
            select new Subclass(JsonRenderer.NameOf(one.Layout.Type, distinct.Select(other => other.Layout.Type)), one.OldNames, closed);
        return [.. found];
    }
}

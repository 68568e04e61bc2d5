using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Dike;

/// <summary>
/// Holds the members that a codec writes against the type as it is loaded, once for each machine. That may have more than the generator saw: a package is newer than in the build of the machine,
/// or another generator has added to it. Called by generated code.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WrittenFields
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Looks for content that a codec would lose.</summary>
    /// <param name="type">A class or struct.</param>
    /// <param name="members">The names of the fields and automatic properties that are written.</param>
    /// <param name="transients">Those of the properties that the build has seen to be transient; a trimmed program may have only their fields left.</param>
    /// <returns>A sentence for <see cref="MachineContract.Fault"/>; null if every field is written, transient or holds a delegate.</returns>
    public static string? FindLack([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.AllFields)] Type type, string[] members, params string[] transients)
    {
        ArgumentNullException.ThrowIfNull(type);
        foreach (FieldInfo field in type.GetFields(Declared))
        {
            // As compilers and people name the field of a property.
            string name = field.Name.LastIndexOf('>') is > 0 and int end ? field.Name[1..end] : field.Name.TrimEnd('@');
            if (!members.Any(member => member.TrimStart('_').Equals(name.TrimStart('_'), StringComparison.OrdinalIgnoreCase)) && !field.FieldType.IsAssignableTo(typeof(Delegate))
                && !IsTransient(field) && !(FindProperty(type, name) is { } property ? IsTransient(property) : transients.Contains(name)))
            {
                return $"its codecs would lose '{name}' of {type}, which its build has not seen. Build it against the version {type.Assembly.GetName().Version} of {type.Assembly.GetName().Name} "
                    + "that runs here, with the analyzers of Dike";
            }
        }

        return type.BaseType is { } above ? FindLack(above, members, transients) : null;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "To keep all properties would keep all that they call. Where one is gone, the word of the build counts.")]
    private static PropertyInfo? FindProperty(Type type, string name) => Array.Find(type.GetProperties(Declared), property => property.Name == name);

    /// <summary>By its name, as in the build: a library that cannot reference Dike may declare the attribute itself.</summary>
    private static bool IsTransient(MemberInfo member) => member.CustomAttributes.Any(attribute => attribute.AttributeType.FullName == typeof(TransientAttribute).FullName);
}

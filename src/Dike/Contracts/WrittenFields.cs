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
    /// <param name="members">The names of the fields and automatic properties that the build has seen: those that are written, and the transient ones.</param>
    /// <returns>A sentence for <see cref="MachineContract.Fault"/>; null if every field was seen, is marked as transient or holds a delegate.</returns>
    public static string? FindLack([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.AllFields)] Type type, params string[] members)
    {
        ArgumentNullException.ThrowIfNull(type);
        foreach (FieldInfo field in type.GetFields(Declared))
        {
            // As compilers and people name the field of a property.
            string name = field.Name.LastIndexOf('>') is > 0 and int end ? field.Name[1..end] : field.Name.TrimEnd('@');
            if (!members.Any(member => member.TrimStart('_').Equals(name.TrimStart('_'), StringComparison.OrdinalIgnoreCase)) && !field.FieldType.IsAssignableTo(typeof(Delegate)) && !IsTransient(field))
            {
                return $"its codecs would lose '{name}' of {type}, which its build has not seen. Build it against the version {type.Assembly.GetName().Version} of {type.Assembly.GetName().Name} "
                    + "that runs here, with the analyzers of Dike";
            }
        }

        return type.BaseType is { } above ? FindLack(above, members) : null;
    }

    /// <summary>By its name, as in the build: a library that cannot reference Dike may declare the attribute itself.</summary>
    private static bool IsTransient(FieldInfo field) => field.CustomAttributes.Any(attribute => attribute.AttributeType.FullName == typeof(TransientAttribute).FullName);
}

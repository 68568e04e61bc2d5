using System.Reflection;
using System.Runtime.CompilerServices;

namespace Dike.AspNetCore.Json;

/// <summary>A type where it is declared. The names of a tuple's elements belong to the declaration, and not to the type.</summary>
/// <param name="Type">The declared type.</param>
/// <param name="Names">The names of all tuples in it, as in <see cref="TupleElementNamesAttribute"/>. Missing ones count as null.</param>
internal readonly record struct JsonPlace(Type Type, string?[] Names)
{
    /// <summary>A <see cref="ValueTuple"/> has this many elements, and then another tuple with the rest.</summary>
    public const int ElementsBeforeRest = 7;

    public bool IsTuple => Type is { IsValueType: true, IsGenericType: true } && Type.IsAssignableTo(typeof(ITuple)) && IsOfPlatform(Type);

    public bool HasTuple => IsTuple || Arguments.Any(argument => argument.HasTuple);

    /// <summary>The type arguments, or the element of an array.</summary>
    public JsonPlace[] Arguments
    {
        get
        {
            Type[] types = Type.IsArray ? [Type.GetElementType()!] : Type.GenericTypeArguments;
            var arguments = new JsonPlace[types.Length];
            int skipped = OwnNames;
            for (int index = 0; index < types.Length; index++)
            {
                int count = new JsonPlace(types[index], []).AllNames;
                arguments[index] = new(types[index], [.. Names.Skip(skipped).Take(count)]);
                skipped += count;
            }

            return arguments;
        }
    }

    /// <summary>The elements of a tuple, with those of its rest.</summary>
    public JsonPlace[] Elements => Arguments is { Length: > ElementsBeforeRest } all ? [.. all[..^1], .. all[^1].Elements] : Arguments;

    /// <summary>The place of the value, if the type is <see cref="Nullable{T}"/>.</summary>
    public JsonPlace NotNull => this with { Type = Nullable.GetUnderlyingType(Type) ?? Type };

    public bool CanBeNull => !Type.IsValueType || NotNull.Type != Type;

    private int OwnNames => IsTuple ? CountElements(Type) : 0;

    private int AllNames => OwnNames + Arguments.Sum(argument => argument.AllNames);

    public static JsonPlace Of(Type type, ICustomAttributeProvider? declaration)
    {
        object[] attributes = declaration?.GetCustomAttributes(typeof(TupleElementNamesAttribute), inherit: false) ?? [];
        return new(type, attributes is [TupleElementNamesAttribute names] ? [.. names.TransformNames] : []);
    }

    public static bool IsOfPlatform(Type type) => type.Assembly.GetName().Name!.StartsWith("System.", StringComparison.Ordinal);

    private static int CountElements(Type tuple)
    {
        Type[] types = tuple.GenericTypeArguments;
        return types.Length > ElementsBeforeRest ? ElementsBeforeRest + CountElements(types[^1]) : types.Length;
    }
}

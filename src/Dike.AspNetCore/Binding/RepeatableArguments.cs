using Dike.AspNetCore.Api;
using Dike.AspNetCore.Errors;
using Dike.Json;
using Dike.Migration;

namespace Dike.AspNetCore.Binding;

/// <summary>
/// A node knows the repeat of a request by the bytes of its arguments. If a constructor makes a new <see cref="Guid"/> or reads the clock, it
/// would reject the repeat of a command that it has applied. So a request with an idempotency key is bound twice, and must give the same bytes.
/// </summary>
internal static class RepeatableArguments
{
    /// <summary>Whether code of the user's takes part in making the values.</summary>
    public static bool CanVary(Layout arguments) =>
        WebJson.Reach(arguments).Any(part => part.Form is LayoutForm.Class or LayoutForm.Struct or LayoutForm.Union or LayoutForm.Opaque);

    /// <exception cref="InvalidRequestException">The bytes differ.</exception>
    public static void Require(Layout arguments, byte[] first, byte[] second, Func<string, string> nameOf)
    {
        if (first.AsSpan().SequenceEqual(second))
        {
            return;
        }

        string path = string.Join('.', PathOfDifference(arguments, first, second).Select(nameOf));
        string place = path.Length > 0 ? path : BodyArguments.Place;
        throw new InvalidRequestException(
            place,
            $"The server makes another value for {place} each time, such as a new id or the current time. So it could not recognize a repeat with "
            + "this Idempotency-Key. Send that value in the request.");
    }

    /// <summary>The members that lead to the first difference, up to a collection or a subclass.</summary>
    private static List<string> PathOfDifference(Layout type, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        if (!type.HasMembers || !type.IsPlain(first) || !type.IsPlain(second) || WebJson.Reach(type).Any(part => part.Form == LayoutForm.Opaque))
        {
            return [];
        }

        var ones = new Range[type.Members.Length];
        var others = new Range[type.Members.Length];
        type.Split(first, ones);
        type.Split(second, others);
        for (int index = 0; index < ones.Length; index++)
        {
            ReadOnlySpan<byte> one = first[ones[index]];
            ReadOnlySpan<byte> other = second[others[index]];
            if (!one.SequenceEqual(other))
            {
                LayoutMember member = type.Members[index];
                return [member.Name, .. one.IsEmpty || other.IsEmpty ? [] : PathOfDifference(member.Layout, one, other)];
            }
        }

        return [];
    }
}

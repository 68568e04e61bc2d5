using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Dike.Uniqueness;

/// <summary>The caller's side of the node's <c>UniqueMachine</c>. The generator does not run in this project.</summary>
internal static class UniqueContract
{
    public const string Name = "dike.unique";

    private const int MaxSetLength = 128;

    public static MethodContract Claim { get; } = new(0x4CA41DB0, "Claim", IsQuery: false, Consistency.Linearizable, "(string)");

    public static MethodContract Owner { get; } = new(0x4B1B8AA3, "Owner", IsQuery: true, Consistency.Linearizable, "() -> string");

    public static MethodContract Release { get; } = new(0xE020E3C6, "Release", IsQuery: false, Consistency.Linearizable, "(string)");

    public static ClientContract<ICallChannel> Client { get; } =
        new(new MachineContract(Name, StateScope.Key, 1, 1, "", Name, Claim, Owner, Release), static channel => channel);

    public static Encode<string> WriteOwner { get; } = static (ref writer, owner) => writer.WriteUnmanagedArray(Encoding.UTF8.GetBytes(owner));

    public static Decode<string?> ReadOwner { get; } =
        static (ref reader) => reader.ReadUnmanagedArray<byte>() is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>Only a hash leaves the caller, so a value may be any string, and no node stores it.</summary>
    public static string KeyOf(string set, string value, bool ignoreCase)
    {
        ArgumentNullException.ThrowIfNull(set);
        ArgumentNullException.ThrowIfNull(value);
        if (set.Length > MaxSetLength || KeyRing.Invalid(set) is not null)
        {
            throw new ArgumentException($"The name of a set has 1 to {MaxSetLength} characters, without lone surrogates.", nameof(set));
        }

        ReadOnlySpan<char> text = ignoreCase ? CaseFolding.Fold(value) : value;
        return $"{set}/{Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(text)))}";
    }

    public static string Checked(string owner)
    {
        ArgumentNullException.ThrowIfNull(owner);
        return KeyRing.Invalid(owner) is { } fault ? throw new ArgumentException($"An owner is a key. {fault}", nameof(owner)) : owner;
    }
}

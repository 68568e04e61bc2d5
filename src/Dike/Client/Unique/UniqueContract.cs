using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Dike.Uniqueness;

/// <summary>The caller's side of the node's <c>UniqueMachine</c>. The generator does not run in this project.</summary>
internal static class UniqueContract
{
    public const string Name = "dike.unique";
    public const string TakenCode = "unique-taken";
    public const string AmbiguousCode = "unique-ambiguous";

    /// <summary>The code of an abort whose values could not be claimed in time. A client runs its call again.</summary>
    public const string PendingCode = "unique-pending";

    private const int MaxSetLength = 128;

    public static MethodContract Claim { get; } = new(0x4CA41DB0, "Claim", IsQuery: false, Consistency.Linearizable, "(string, string)");

    public static MethodContract Owner { get; } = new(0x4B1B8AA3, "Owner", IsQuery: true, Consistency.Linearizable, "(string) -> string");

    public static MethodContract Release { get; } = new(0xE020E3C6, "Release", IsQuery: false, Consistency.Linearizable, "(string, string)");

    public static ClientContract<ICallChannel> Client { get; } =
        new(new MachineContract(Name, StateScope.Key, 1, 1, "", Name, Claim, Owner, Release), static channel => channel);

    public static Encode<string> WriteText { get; } = static (ref writer, text) => writer.WriteUnmanagedArray(Encoding.UTF8.GetBytes(text));

    public static Encode<(string Owner, string Spelling)> WriteClaim { get; } = static (ref writer, claim) =>
    {
        WriteText(ref writer, claim.Owner);
        WriteText(ref writer, claim.Spelling);
    };

    public static Decode<string?> ReadOwner { get; } =
        static (ref reader) => reader.ReadUnmanagedArray<byte>() is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>Only a hash leaves the caller, so a value may be any string, and no node stores it. All its spellings share the key.</summary>
    public static string KeyOf(string set, string value)
    {
        ArgumentNullException.ThrowIfNull(set);
        ArgumentNullException.ThrowIfNull(value);
        if (set.Length > MaxSetLength || KeyRing.Invalid(set) is not null)
        {
            throw new ArgumentException($"The name of a set has 1 to {MaxSetLength} characters, without lone surrogates.", nameof(set));
        }

        return $"{set}/{Hash(CaseFolding.Fold(value))}";
    }

    /// <summary>The inverse of <see cref="KeyOf"/>, as far as it has one.</summary>
    public static string SetOf(string key) => key[..Math.Max(0, key.LastIndexOf('/'))];

    /// <summary>Empty stands for every spelling.</summary>
    public static string SpellingOf(string value, bool ignoreCase) => ignoreCase ? "" : Hash(value);

    public static string Checked(string owner)
    {
        ArgumentNullException.ThrowIfNull(owner);
        return KeyRing.Invalid(owner) is { } fault ? throw new ArgumentException($"An owner is a key. {fault}", nameof(owner)) : owner;
    }

    public static string Hash(ReadOnlySpan<char> text) => Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(text)));
}

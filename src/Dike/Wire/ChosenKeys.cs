using System.Text;

namespace Dike.Wire;

/// <summary>The keys that a <see cref="Scan"/> of the kind <see cref="ScanKind.ChosenKeys"/> reads, in the order of its answer.</summary>
internal sealed class ChosenKeys(string[] keys)
{
    public string[] All => keys;

    public int Bytes => sizeof(uint) + keys.Sum(BytesOf);

    public static int BytesOf(string key) => sizeof(uint) + Encoding.UTF8.GetByteCount(key);

    public static ChosenKeys Read(ref WireReader reader)
    {
        string[] keys = new string[reader.Count(sizeof(uint), Scan.MostKeys)];
        for (int index = 0; index < keys.Length; index++)
        {
            keys[index] = reader.String(KeyRing.MaxKeyBytes);
        }

        return new(keys);
    }

    public void Write(WireWriter writer)
    {
        writer.UInt32((uint)keys.Length);
        foreach (string key in keys)
        {
            writer.String(key);
        }
    }

    /// <summary>Why a call with these keys is not legal, or null.</summary>
    public string? Invalid(Call call)
    {
        if (keys.Length == 0 || call.Poll is not null || call.Scan is not { Prefix: "", After: "", ReadIndex: 0 })
        {
            return "a read of chosen keys has none, has a range, or is part of a poll";
        }

        return keys.Select(KeyRing.Invalid).FirstOrDefault(fault => fault is not null);
    }
}

namespace Dike.Generators.Emitting;

/// <summary>Emits the small methods that codecs share, and of them only those that the machine's file uses.</summary>
internal static class SupportEmitter
{
    private static readonly (string Name, string Text)[] Methods =
    [
        ("RequireValue", RequireValue),
        ("RequireSnapshot", RequireSnapshot),
        ("WriteText", WriteText),
        ("ReadText", ReadText),
        ("RequireNoReferences", RequireNoReferences),
        ("RequireComparer", RequireComparer),
        ("RequireKeysFound", RequireKeysFound),
        ("RequireKeysInOrder", RequireKeysInOrder),
        ("KeyChanged", KeyChanged),
        ("RequireDepth", RequireDepth),
        ("HaveSameBits", HaveSameBits),
        ("TryReadMembers", TryReadMembers),
        ("TryReadLength", TryReadLength),
        ("WriteRaw", WriteRaw),
        ("ReadRaw", ReadRaw),
        ("WriteBytes", WriteBytes),
        ("ReadBytes", ReadBytes),
        ("WriteNumber", WriteNumber),
        ("ReadNumber", ReadNumber),
        ("Reversed", Reversed),
        ("ReadFlag", ReadFlag),
        ("Malformed", Malformed),
    ];

    private static readonly (string Name, string Text)[] Spelled =
        [.. Methods.Select(method => (method.Name, method.Text.Replace("{Writer}", GeneratedNames.Writer).Replace("{Reader}", GeneratedNames.Reader)))];

    /// <summary>Emits what the text from <paramref name="callersAt"/> on calls, and what that calls: each method may use those behind it in the list.</summary>
    public static void Emit(CodeWriter writer, int callersAt)
    {
        foreach ((string name, string method) in Spelled)
        {
            if (Calls(writer.Written.Slice(callersAt), name))
            {
                writer.Line(method).Line();
            }
        }
    }

    private static bool Calls(ReadOnlySpan<char> text, string name)
    {
        // From the end, where the codecs are.
        for (int at = text.Length; (at = text.Slice(0, at).LastIndexOf(name.AsSpan())) >= 0;)
        {
            if (text[at + name.Length] is '(' or '<')
            {
                return true;
            }
        }

        return false;
    }

    private const string RequireValue = """
        internal static T RequireValue<T>(T value, string parameter) =>
            value is not null
                ? value
                : throw new global::MemoryPack.MemoryPackSerializationException("The argument '" + parameter + "' is null, and its type does not allow that.");
        """;

    private const string RequireSnapshot = """
        internal static T RequireSnapshot<T>(T value, string machine) =>
            value is not null
                ? value
                : throw new global::MemoryPack.MemoryPackSerializationException("The snapshot of '" + machine + "' is null, and the type in its ISnapshotState does not allow that.");
        """;

    private const string WriteText = """
        internal static void WriteText(ref {Writer} writer, string value)
        {
            if (value is null)
            {
                WriteNumber(ref writer, -1);
                return;
            }

            // Short text is not measured first: no character takes more than three bytes.
            int room = sizeof(int) + (value.Length <= 256 ? 3 * value.Length : global::System.Text.Encoding.UTF8.GetByteCount(value));
            var bytes = global::System.Runtime.InteropServices.MemoryMarshal.CreateSpan(ref writer.GetSpanReference(room), room);
            if (global::System.Text.Unicode.Utf8.FromUtf16(value, bytes.Slice(sizeof(int)), out _, out int length, replaceInvalidSequences: false) == global::System.Buffers.OperationStatus.Done)
            {
                global::System.Runtime.InteropServices.MemoryMarshal.Write(bytes, global::System.BitConverter.IsLittleEndian ? length : Reversed(length));
                writer.Advance(sizeof(int) + length);
                return;
            }

            // A lone surrogate has no bytes in UTF-8, and must not change silently.
            WriteRaw<char>(ref writer, ~value.Length, value);
        }
        """;

    private const string ReadText = """
        internal static string ReadText(ref {Reader} reader)
        {
            int length = ReadNumber<int>(ref reader);
            if (length <= 0 || length > reader.Remaining)
            {
                return length == 0 ? "" : length == -1 ? null : ReadBrokenText(ref reader, ~length);
            }

            var bytes = global::System.Runtime.InteropServices.MemoryMarshal.CreateReadOnlySpan(ref reader.GetSpanReference(length), length);
            string value = global::System.Text.Ascii.IsValid(bytes) ? global::System.Text.Encoding.Latin1.GetString(bytes)
                : global::System.Text.Unicode.Utf8.IsValid(bytes) ? global::System.Text.Encoding.UTF8.GetString(bytes)
                : throw Malformed("UTF-8 text");
            reader.Advance(length);
            return value;
        }

        private static string ReadBrokenText(ref {Reader} reader, int length)
        {
            char[] characters = length > 0 && length <= reader.Remaining / sizeof(char) ? new char[length] : throw Malformed("length");
            ReadRaw<char>(ref reader, characters);
            string value = new string(characters);

            // What has bytes in UTF-8 is never written so.
            return value != global::System.Text.Encoding.UTF8.GetString(global::System.Text.Encoding.UTF8.GetBytes(value)) ? value : throw Malformed("UTF-16 text");
        }
        """;

    private const string RequireNoReferences = """
        internal static void RequireNoReferences(global::MemoryPack.MemoryPackWriterOptionalState references, string type)
        {
            // The number of a new object says how many came before it.
            if (references.GetOrAddReference(references).id != 0)
            {
                throw new global::MemoryPack.MemoryPackSerializationException(
                    "An item or key of " + type + " has objects that refer to each other (GenerateType.CircularReference). Their numbers follow the order in which they are written, "
                    + "and a set has none. Keep them in a list, or as the values of a dictionary.");
            }
        }
        """;

    private const string RequireComparer = """
        internal static void RequireComparer(object actual, object expected, string type)
        {
            if (!actual.Equals(expected) && !(IsOrdinal(actual) && IsOrdinal(expected)))
            {
                throw new global::MemoryPack.MemoryPackSerializationException(
                    "A " + type + " has the comparer " + actual + ", but a restored one would have " + expected
                    + ", which is not equal to it. Set the comparer where the state machine's constructor makes the collection, and make the field readonly;"
                    + " or keep the comparer in a static field, so that there is only one, or give its class an Equals. As an argument or a result, pass a copy that has the expected one.");
            }

            // Both compare text alike.
            static bool IsOrdinal(object comparer) => comparer.Equals(global::System.StringComparer.Ordinal)
                || comparer.Equals(global::System.Collections.Generic.EqualityComparer<string>.Default);
        }
        """;

    private const string RequireKeysFound = """
        internal static void RequireKeysFound<T>(
            global::System.Collections.Generic.IEnumerable<T> keys, global::System.Collections.Generic.IEqualityComparer<T> comparer, global::System.Func<T, bool> isFound, string type)
        {
            var seen = new global::System.Collections.Generic.HashSet<T>(comparer);
            foreach (T key in keys)
            {
                if (!isFound(key) || !seen.Add(key))
                {
                    throw KeyChanged(type);
                }
            }
        }
        """;

    private const string RequireKeysInOrder = """
        internal static void RequireKeysInOrder<T>(global::System.Collections.Generic.IEnumerable<T> keys, global::System.Collections.Generic.IComparer<T> comparer, string type)
        {
            (T last, bool isFirst) = (default(T), true);
            foreach (T key in keys)
            {
                if (!isFirst && comparer.Compare(last, key) >= 0)
                {
                    throw KeyChanged(type);
                }

                (last, isFirst) = (key, false);
            }
        }
        """;

    private const string KeyChanged = """
        private static global::MemoryPack.MemoryPackSerializationException KeyChanged(string type) => new global::MemoryPack.MemoryPackSerializationException(
            "A " + type + " no longer finds one of its keys, or has two equal ones, and a restored one would differ. Remove a key before you change what it is compared by, and add it again.");
        """;

    private const string RequireDepth = """
        internal static void RequireDepth(int depth, string type)
        {
            if (depth >= 64)
            {
                throw new global::MemoryPack.MemoryPackSerializationException("Values of " + type + " are nested deeper than 64 levels, or contain themselves. Replace a reference to a parent with the parent's id.");
            }
        }
        """;

    private const string HaveSameBits = """
        /// <summary>Not Equals, for which 1.0 is 1.00. Equal values may differ here, by their padding or an address; to assign those does no harm.</summary>
        internal static bool HaveSameBits<T>(T one, T other) => global::System.MemoryExtensions.SequenceEqual(
            global::System.Runtime.InteropServices.MemoryMarshal.CreateReadOnlySpan(ref global::System.Runtime.CompilerServices.Unsafe.As<T, byte>(ref one), global::System.Runtime.CompilerServices.Unsafe.SizeOf<T>()),
            global::System.Runtime.InteropServices.MemoryMarshal.CreateReadOnlySpan(ref global::System.Runtime.CompilerServices.Unsafe.As<T, byte>(ref other), global::System.Runtime.CompilerServices.Unsafe.SizeOf<T>()));
        """;

    private const string TryReadMembers = """
        internal static bool TryReadMembers(ref {Reader} reader, int required, int all, string type, out int count)
        {
            count = reader.ReadUnmanaged<byte>();
            if (count == 255)
            {
                return false;
            }

            return count >= required && count <= all ? true : throw Malformed(type);
        }
        """;

    private const string TryReadLength = """
        internal static bool TryReadLength(ref {Reader} reader, int minimumSize, out int length)
        {
            length = ReadNumber<int>(ref reader);
            if (length == -1)
            {
                return false;
            }

            // Before anything is allocated: the bytes that remain bound what a hostile length can cost.
            return length >= 0 && (long)length * minimumSize <= reader.Remaining ? true : throw Malformed("length");
        }
        """;

    private const string WriteRaw = """
        internal static void WriteRaw<T>(ref {Writer} writer, int header, global::System.ReadOnlySpan<T> items)
            where T : unmanaged
        {
            if (global::System.BitConverter.IsLittleEndian)
            {
                var raw = global::System.Runtime.InteropServices.MemoryMarshal.AsBytes(items);
                int room = checked(sizeof(int) + raw.Length);
                var bytes = global::System.Runtime.InteropServices.MemoryMarshal.CreateSpan(ref writer.GetSpanReference(room), room);
                global::System.Runtime.InteropServices.MemoryMarshal.Write(bytes, header);
                raw.CopyTo(bytes.Slice(sizeof(int)));
                writer.Advance(room);
                return;
            }

            WriteNumber(ref writer, header);
            foreach (T item in items)
            {
                WriteNumber(ref writer, item);
            }
        }
        """;

    private const string ReadRaw = """
        internal static void ReadRaw<T>(ref {Reader} reader, global::System.Span<T> items)
            where T : unmanaged
        {
            ReadBytes(ref reader, global::System.Runtime.InteropServices.MemoryMarshal.AsBytes(items));
            for (int index = 0; !global::System.BitConverter.IsLittleEndian && index < items.Length; index++)
            {
                items[index] = Reversed(items[index]);
            }
        }
        """;

    private const string WriteBytes = """
        internal static void WriteBytes(ref {Writer} writer, global::System.ReadOnlySpan<byte> bytes)
        {
            if (bytes.Length > 0)
            {
                bytes.CopyTo(global::System.Runtime.InteropServices.MemoryMarshal.CreateSpan(ref writer.GetSpanReference(bytes.Length), bytes.Length));
                writer.Advance(bytes.Length);
            }
        }
        """;

    private const string ReadBytes = """
        internal static void ReadBytes(ref {Reader} reader, global::System.Span<byte> bytes)
        {
            if (bytes.Length > 0)
            {
                global::System.Runtime.InteropServices.MemoryMarshal.CreateReadOnlySpan(ref reader.GetSpanReference(bytes.Length), bytes.Length).CopyTo(bytes);
                reader.Advance(bytes.Length);
            }
        }
        """;

    private const string WriteNumber = """
        [global::System.Runtime.CompilerServices.MethodImplAttribute(global::System.Runtime.CompilerServices.MethodImplOptions.AggressiveInlining)]
        internal static void WriteNumber<T>(ref {Writer} writer, T value)
            where T : unmanaged =>
            writer.WriteUnmanaged(global::System.BitConverter.IsLittleEndian ? value : Reversed(value));
        """;

    private const string ReadNumber = """
        [global::System.Runtime.CompilerServices.MethodImplAttribute(global::System.Runtime.CompilerServices.MethodImplOptions.AggressiveInlining)]
        internal static T ReadNumber<T>(ref {Reader} reader)
            where T : unmanaged
        {
            T value = reader.ReadUnmanaged<T>();
            return global::System.BitConverter.IsLittleEndian ? value : Reversed(value);
        }
        """;

    private const string Reversed = """
        /// <summary>Numbers are little-endian on the wire, and turned round on processors that are not.</summary>
        internal static T Reversed<T>(T value)
            where T : unmanaged
        {
            global::System.MemoryExtensions.Reverse(global::System.Runtime.InteropServices.MemoryMarshal.AsBytes(new global::System.Span<T>(ref value)));
            return value;
        }
        """;

    private const string ReadFlag = """
        internal static bool ReadFlag(ref {Reader} reader)
        {
            byte flag = reader.ReadUnmanaged<byte>();
            return flag <= 1 ? flag == 1 : throw Malformed("bool");
        }
        """;

    private const string Malformed = """
        internal static global::MemoryPack.MemoryPackSerializationException Malformed(string what) =>
            new("The bytes are not what was written as " + what + ": they are damaged, or the two sides disagree about the contract.");
        """;
}

using System.Buffers;
using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A <see cref="TransactionTable"/> as items of bytes: all that is replicated of it. The same go into the state hash and into snapshots.</summary>
internal static class TransactionCodec
{
    /// <summary>The first byte of an item. Ordinals of a format on disk and on the wire: never reused.</summary>
    private enum ItemKind : byte
    {
        Prepared = 1,
        Waiter = 2,
        DecidedBelow = 3,
        Finished = 4,
        PreparedWithValues = 5,

        /// <summary>The id and the layout of a transaction that stands before it. Needs <see cref="FeatureLevels.Revisions"/>.</summary>
        Layout = 6,

        /// <summary>The id and the <see cref="CommandOutput.Drafts"/> of such a transaction. Needs <see cref="FeatureLevels.Outbox"/>.</summary>
        Drafts = 7,

        /// <summary>The id and the last agent of such a transaction. Needs <see cref="FeatureLevels.FastTransactions"/>.</summary>
        LastAgent = 8,

        /// <summary>The id of such a transaction, and an optional origin for each of its timers. Needs <see cref="FeatureLevels.Origins"/>.</summary>
        TimerOrigins = 9,

        /// <summary>The id and the <see cref="LocalCommit"/> of such a transaction. Needs <see cref="FeatureLevels.UniqueRules"/>.</summary>
        Local = 10,
    }

    public static int CountOf(TransactionTable table) => table.Prepared.Count + table.Prepared.Count(one => one.Layout != 0)
        + table.Prepared.Count(IsDelegated) + table.Prepared.Count(HasTimerOrigins) + table.Prepared.Count(IsLocal)
        + table.Prepared.Count(HasDrafts) + table.Waiters.Count + table.Tombstones.DecidedBelow.Count + table.Tombstones.Finished.Count;

    /// <summary>Each is valid until the next is asked for.</summary>
    /// <param name="table">The table.</param>
    /// <param name="leavesOut">Whether an item lacks a prepared state and its length. It is told where those belong.</param>
    public static IEnumerable<ReadOnlyMemory<byte>> ItemsOf(TransactionTable table, Func<KeyChange, int, bool>? leavesOut = null) =>
        PreparedItems(ItemKind.Prepared, table.Prepared.Where(one => !HasValues(one)), leavesOut)
        .Concat(PreparedItems(ItemKind.PreparedWithValues, table.Prepared.Where(HasValues), leavesOut))
        .Concat(Items(ItemKind.Layout, table.Prepared.Where(one => one.Layout != 0), WriteLayout))
            .Concat(Items(ItemKind.Drafts, table.Prepared.Where(HasDrafts), WriteDrafts))
            .Concat(Items(ItemKind.LastAgent, table.Prepared.Where(IsDelegated), WriteLastAgent))
            .Concat(Items(ItemKind.TimerOrigins, table.Prepared.Where(HasTimerOrigins), WriteTimerOrigins))
            .Concat(Items(ItemKind.Local, table.Prepared.Where(IsLocal), WriteLocal))
            .Concat(Items(ItemKind.Waiter, table.Waiters, Write))
        .Concat(Items(ItemKind.DecidedBelow, table.Tombstones.DecidedBelow, static (writer, id) => id.Write(writer)))
        .Concat(Items(ItemKind.Finished, table.Tombstones.Finished, static (writer, id) => id.Write(writer)));

    /// <summary>How much of an item is hashed. Drafts are hashed once they commit; see <see cref="OutboxCodec.Write"/>.</summary>
    public static int HashedLength(ReadOnlySpan<byte> item) => item is [(byte)ItemKind.Drafts, ..] ? 1 : item.Length;

    /// <summary>Adds what an item says to a table. <c>migrate</c> takes the key and the bytes of each prepared state.</summary>
    /// <exception cref="InvalidFrameException">The bytes are no item, or contradict those before them.</exception>
    public static void Read(ReadOnlySpan<byte> item, TransactionTable table, MachineType type, Func<string, byte[], byte[]>? migrate = null)
    {
        var reader = new WireReader(item);
        byte kind = reader.Byte();
        switch ((ItemKind)kind)
        {
            case ItemKind.Prepared or ItemKind.PreparedWithValues:
                PreparedTransaction transaction = ReadPrepared(ref reader, type, migrate);
                if ((ItemKind)kind == ItemKind.PreparedWithValues && transaction.Effects is { } effects)
                {
                    transaction = transaction with { Effects = effects with { Values = reader.Bytes(TransactionValues.MostBytes) } };
                }

                string[] keys = [.. transaction.Effects?.Changes.Select(change => change.Key) ?? []];
                bool fits = table.Find(transaction.Id) is null && keys.Distinct().Count() == keys.Length && keys.All(key => key == table.PlaceOf(key) && !table.IsLocked(key));
                table.Add(fits ? transaction : throw new InvalidFrameException($"the transaction {transaction.Id} or one of its keys is there twice"));
                break;
            case ItemKind.Layout:
                ReadLayout(ref reader, table);
                break;
            case ItemKind.Drafts:
                ReadDrafts(ref reader, table);
                break;
            case ItemKind.LastAgent:
                ReadLastAgent(ref reader, table);
                break;
            case ItemKind.TimerOrigins:
                ReadTimerOrigins(ref reader, table);
                break;
            case ItemKind.Local:
                ReadLocal(ref reader, table);
                break;
            case ItemKind.Waiter:
                var waiter = new Waiter(
                    new Slot(reader.Int64()),
                    reader.Int64(),
                    ResultCodec.ReadCommandId(ref reader),
                    reader.String(KeyRing.MaxKeyBytes),
                    reader.UInt32(),
                    reader.Bytes(int.MaxValue));
                if (table.FindWaiter(waiter.Slot) is not null || !table.TryAdd(waiter))
                {
                    throw new InvalidFrameException($"the command that waits since slot {waiter.Slot} is there twice, or one too many");
                }

                break;
            case ItemKind.DecidedBelow:
                table.Tombstones.Learn(TransactionId.Read(ref reader));
                break;
            case ItemKind.Finished:
                table.Tombstones.Add(TransactionId.Read(ref reader));
                break;
            default:
                throw new InvalidFrameException($"an item about transactions is of kind {kind}, which this build does not know");
        }

        reader.End();
    }

    private static IEnumerable<ReadOnlyMemory<byte>> PreparedItems(
        ItemKind kind, IEnumerable<PreparedTransaction> all, Func<KeyChange, int, bool>? leavesOut)
    {
        var output = new ArrayBufferWriter<byte>();
        return Items(kind, all, (writer, one) => Write(writer, one, change => leavesOut?.Invoke(change, output.WrittenCount) == true), output);
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Items<T>(
        ItemKind kind, IEnumerable<T> all, Action<WireWriter, T> write, ArrayBufferWriter<byte>? output = null)
    {
        output ??= new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        foreach (T one in all)
        {
            output.ResetWrittenCount();
            writer.Byte((byte)kind);
            write(writer, one);
            yield return output.WrittenMemory;
        }
    }

    private static bool HasDrafts(PreparedTransaction transaction) => transaction.Effects is { Output.Drafts.IsEmpty: false };

    private static void WriteDrafts(WireWriter writer, PreparedTransaction transaction)
    {
        transaction.Id.Write(writer);
        writer.List(transaction.Effects!.Output.Drafts, draft => draft.Write(writer));
    }

    private static void ReadDrafts(ref WireReader reader, TransactionTable table)
    {
        if (table.Find(TransactionId.Read(ref reader)) is not { Effects: { } effects } transaction)
        {
            throw new InvalidFrameException("messages and effects have no transaction");
        }

        table.Remove(transaction);
        table.Add(transaction with { Effects = effects with { Output = effects.Output with { Drafts = reader.List(OutboxDraft.Read) } } });
    }

    private static bool HasTimerOrigins(PreparedTransaction transaction) =>
        transaction.Effects is { } effects && effects.Output.Timers.Any(timer => timer.IdOrigin is not null);

    private static void WriteTimerOrigins(WireWriter writer, PreparedTransaction transaction)
    {
        transaction.Id.Write(writer);
        writer.List(transaction.Effects!.Output.Timers, timer => OriginCodec.WriteOptional(writer, timer.IdOrigin));
    }

    private static void ReadTimerOrigins(ref WireReader reader, TransactionTable table)
    {
        PreparedTransaction? transaction = table.Find(TransactionId.Read(ref reader));
        ImmutableArray<IdSecret?> origins = reader.List(OriginCodec.ReadOptional);
        if (transaction is not { Effects: { } effects } || effects.Output.Timers.Length != origins.Length)
        {
            throw new InvalidFrameException("origins do not fit the timers of a transaction");
        }

        ImmutableArray<PendingTimer> timers = [.. effects.Output.Timers.Zip(origins, (timer, origin) => timer with { IdOrigin = origin })];
        table.Remove(transaction);
        table.Add(transaction with { Effects = effects with { Output = effects.Output with { Timers = timers } } });
    }

    private static bool IsLocal(PreparedTransaction transaction) => transaction.Local is not null;

    private static void WriteLocal(WireWriter writer, PreparedTransaction transaction)
    {
        transaction.Id.Write(writer);
        transaction.Local!.Write(writer);
    }

    private static void ReadLocal(ref WireReader reader, TransactionTable table)
    {
        if (table.Find(TransactionId.Read(ref reader)) is not { Others.IsEmpty: true, Effects: not null } transaction)
        {
            throw new InvalidFrameException("a local commit has no transaction");
        }

        table.Remove(transaction);
        table.Add(transaction with { Local = LocalCommit.Read(ref reader) });
    }

    private static bool IsDelegated(PreparedTransaction transaction) => transaction.LastAgent is not null;

    private static void WriteLastAgent(WireWriter writer, PreparedTransaction transaction)
    {
        transaction.Id.Write(writer);
        transaction.LastAgent!.Write(writer);
    }

    private static void ReadLastAgent(ref WireReader reader, TransactionTable table)
    {
        PreparedTransaction? transaction = table.Find(TransactionId.Read(ref reader));
        var agent = new Delegation(reader.Int32(), reader.Int32());
        if (transaction is null || agent.Part < 0 || agent.Part >= transaction.Others.Length)
        {
            throw new InvalidFrameException("a last agent is no part of a transaction");
        }

        table.Remove(transaction);
        table.Add(transaction with { LastAgent = agent });
    }

    private static void WriteLayout(WireWriter writer, PreparedTransaction transaction)
    {
        transaction.Id.Write(writer);
        writer.UInt64(transaction.Layout);
    }

    private static void ReadLayout(ref WireReader reader, TransactionTable table)
    {
        PreparedTransaction transaction = table.Find(TransactionId.Read(ref reader))
            ?? throw new InvalidFrameException("a layout has no transaction");
        table.Remove(transaction);
        table.Add(transaction with { Layout = reader.UInt64() });
    }

    private static void Write(WireWriter writer, Waiter waiter)
    {
        writer.Int64(waiter.Slot.Value);
        writer.Int64(waiter.Since);
        ResultCodec.WriteCommandId(writer, waiter.CommandId);
        writer.String(waiter.Key);
        writer.UInt32(waiter.Method);
        writer.Bytes(waiter.Arguments.Span);
    }

    private static void Write(WireWriter writer, PreparedTransaction transaction, Predicate<KeyChange> leavesOut)
    {
        transaction.Id.Write(writer);
        writer.Int64(transaction.Slot.Value);
        ResultCodec.WriteCommandId(writer, transaction.CommandId);
        transaction.Address.Write(writer);
        TransactionPart.WriteAll(writer, transaction.Others);
        writer.Bool(transaction.Effects is not null);
        if (transaction.Effects is not { } effects)
        {
            return;
        }

        writer.Int32(effects.Changes.Length);
        foreach (KeyChange change in effects.Changes)
        {
            writer.String(change.Key);
            writer.Bool(change.Machine is not null);
            if (!leavesOut(change))
            {
                writer.Bytes(change.Pending is null ? change.State.Span : change.Pending.Export(change.Machine!));
            }

            writer.Bool(effects.Output.Forgotten.Contains(change.Key));
        }

        effects.Output.Write(writer);
        if (HasValues(transaction))
        {
            writer.Bytes(effects.Values.Span);
        }
    }

    private static bool HasValues(PreparedTransaction transaction) => transaction.Effects is { Values.IsEmpty: false };

    private static PreparedTransaction ReadPrepared(ref WireReader reader, MachineType type, Func<string, byte[], byte[]>? migrate) => new(
        TransactionId.Read(ref reader),
        new Slot(reader.Int64()),
        ResultCodec.ReadCommandId(ref reader),
        GroupAddress.Read(ref reader),
        TransactionPart.ReadAll(ref reader),
        reader.Bool() ? ReadEffects(ref reader, type, migrate) : null);

    private static PreparedWrites ReadEffects(ref WireReader reader, MachineType type, Func<string, byte[], byte[]>? migrate)
    {
        var changes = new KeyChange[reader.Count(2 * sizeof(uint), TransactionStep.MaxCount)];
        List<string> forgotten = [];
        for (int index = 0; index < changes.Length; index++)
        {
            (string key, bool hasState, byte[] state) = (reader.String(KeyRing.MaxKeyBytes), reader.Bool(), reader.Bytes(int.MaxValue));
            state = hasState && migrate is not null ? migrate(key, state) : state;
            changes[index] = new KeyChange(key, hasState ? Import(type, key, state) : null, state);
            forgotten.AddRange(reader.Bool() ? [key] : []);
        }

        return new PreparedWrites([.. changes], CommandOutput.Read(ref reader, [.. forgotten]));
    }

    private static object Import(MachineType type, string key, byte[] state) => type.TryImport(state, out object? machine, out Exception? failure)
        ? machine
        : throw new InvalidFrameException($"the prepared state of key '{PlainText.Escape(key)}' cannot be imported: {failure.GetType()}: {failure.Message}");
}

using System.Buffers;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Text;
using Dike.Compatibility;
using Dike.Migration;
using Dike.Node.Stored;
using Dike.Wire;
using Dike.Workflows;
using MemoryPack;

namespace Dike.Node.Replicated;

/// <summary>A registered state-machine class, without its type parameter: what the apply loop needs to run it.</summary>
internal abstract class MachineType
{
    /// <summary>The layout of a state that the user's code helps to write or read. No contract says whether two builds do that alike.</summary>
    public const uint OpaqueLayout = 0;

    private FrozenDictionary<uint, UndoKind>? _commands;
    private StrongBox<uint>? _layout;
    private volatile IndexReader[] _peerIndexes = [];

    public abstract MachineContract Contract { get; }

    /// <summary>The assembly that declares the machine.</summary>
    public virtual System.Reflection.Assembly Assembly => GetType().Assembly;

    /// <summary>Tells its code from that of other builds, as far as it stands in the machine's assembly or that was compiled against it.</summary>
    public virtual string Build => "";

    /// <summary>
    /// The identity of its code, as lines of a part's name, a space and a hash. A build that has every line of another one applies that
    /// build's commands with the same results. Empty for a machine without revisions.
    /// </summary>
    public virtual string Code => "";

    /// <inheritdoc cref="IStateMachine{TSelf}.VersionGuards"/>
    public string Guards { get; init; } = "";

    /// <summary>The generated part that the class lacks, because its generator failed or is of an earlier release. Null if it has all.</summary>
    public virtual string? MissingPart => null;

    /// <summary>Set by the node that runs it, before a group does. Null outside a node, where subclasses succeed.</summary>
    public SubclassRule? Subclasses { get; set; }

    /// <summary>Set by the node that runs it.</summary>
    public CacheLimits Cache { get; } = new();

    /// <summary>Set by a node that has a store for records.</summary>
    public RecordDisk? Disk { get; set; }

    /// <summary>Builds with the same layout export one state as the same bytes, unless it is <see cref="OpaqueLayout"/>.</summary>
    public uint Layout => (_layout ??= new(FindLayout())).Value;

    /// <summary>What a conversion from or to this build needs. Its first use fixes the options.</summary>
    public MachineSchema Schema => field ??= StateMigration.Describe(this);

    /// <summary>One for each of the contract's indexes.</summary>
    public IndexReader[] Indexes => field ??=
        Array.ConvertAll(Contract.Indexes, index => new IndexReader(index, Schema) { Workflows = WorkflowEntries.For(index, Schema) });

    /// <summary>The indexes that only the builds of its peers declare. Set by the node that runs it, from any thread.</summary>
    public IndexReader[] PeerIndexes { get => _peerIndexes; set => _peerIndexes = value; }

    /// <summary>The path of the items in each of its indexes that has a collection.</summary>
    public string[] IndexedCollections => field ??=
        [.. Contract.Indexes.Where(index => index.Collection >= 0).Select(index => index.Members[index.Collection].Path)];

    /// <summary>What its leaders log as <see cref="BatchHeader.Indexes"/>.</summary>
    public string? LimitedIndexes => IndexedCollections.Length == 0 ? null : field ??= CollectionIndexes.Describe(Contract.Indexes);

    /// <summary>Replicated, so it must be equal on all nodes. The simulator makes it tiny.</summary>
    public int MostIndexedItems { get; set; } = CollectionIndexes.MostItems;

    /// <summary>The bytes that indexes may still take on the heap. Set by a node that guards its memory. Safe from any thread.</summary>
    public Func<long>? Headroom { get; set; }

    /// <summary>How much a look-up may walk for one answer, in steps over entries in memory. The simulator makes it tiny.</summary>
    public int IndexAnswerWork { get; set; } = 64 << 10;

    /// <summary>How many keys an index's build reads in one turn. The simulator makes it tiny.</summary>
    public int IndexSliceKeys { get; set; } = 512;

    /// <summary>How many bytes one question of the <see cref="KeySizes"/> packs, and how many it searches. The simulator makes it tiny.</summary>
    public int SizeSliceBytes { get; set; } = 512 << 10;

    /// <summary>A snapshot writes a larger state in steps of this size. Not replicated. The simulator makes it tiny.</summary>
    public int LargeStateBytes { get; set; } = 256 << 10;

    /// <summary>Deferred, because options can change until the node starts.</summary>
    public Func<string?>? FindDropMembers { get; init; }

    /// <summary>Deferred likewise.</summary>
    public Func<bool>? IsInDevelopment { get; init; }

    /// <inheritdoc cref="IStateMachine{TSelf}.MigrationSteps"/>
    public virtual MigrationStep[] MigrationSteps => [];

    public virtual bool HasWorkflow => false;

    public bool HasUniqueRules => Contract.UniqueRules.Length > 0;

    public virtual ImmutableArray<EffectPolicy> Effects => [];

    /// <summary>Whether some command is undone by running others again.</summary>
    public bool Replays => !HasStateCollections && (Contract.Undo == UndoKind.Replay || ProvenCommands.Length > 0);

    /// <summary>Whether <see cref="TrackedState"/> rolls its commands back, whatever the contract's <see cref="UndoKind"/> is.</summary>
    public virtual bool HasStateCollections => false;

    /// <inheritdoc cref="IStateMachine{TSelf}.ProvenCommands"/>
    protected virtual uint[] ProvenCommands => [];

    /// <inheritdoc cref="IStateMachine{TSelf}.GuardedCommands"/>
    protected virtual uint[] GuardedCommands => [];

    /// <summary>Where a group keeps its records; null for memory. The one state of a partition is always live.</summary>
    public GroupLayers? LayersOf(int group) => Disk is { MovesToMemory: false } && Contract.Scope == StateScope.Key ? Disk.Of(group) : null;

    /// <summary>Whether a command has written nothing when it rejects.</summary>
    public bool IsGuarded(uint tag) => GuardedCommands.Contains(tag);

    /// <summary>Whether a command may continue and leave a suspended run. The user's own may change the values that a run has read.</summary>
    public virtual bool AdvancesWorkflow(uint tag) => false;

    /// <summary>How a command is undone; false if this build has none of that number.</summary>
    public bool TryFindCommand(uint tag, out UndoKind way) => (_commands ??= WaysOfCommands()).TryGetValue(tag, out way);

    /// <summary>Checks a state from another build, in this build's layout, against the code that its workflow is pinned to.</summary>
    /// <exception cref="MigrationException">This build would strand the workflow.</exception>
    /// <remarks>The migration is the one that has converted the state, if any.</remarks>
    public virtual void RequireCode(string key, ReadOnlySpan<byte> state, StateMigration? migration, bool isRestore = false)
    {
    }

    /// <inheritdoc cref="WorkflowEngine{T}.FindAwaitedByCancel"/>
    public virtual HeldOutcome[] FindAwaitedByCancel(object machine, HeldOutcome[] held) => [];

    /// <summary>The message by which its workflow gives a parent an outcome without a value.</summary>
    public virtual CommandRequest AnswerParent(WorkflowParent parent, AskResult outcome) => throw new NotSupportedException("It has no workflow.");

    /// <summary>The feature level that a state from a backup needs, in this build's layout. Only a workflow's history needs one.</summary>
    public virtual int LevelOf(ReadOnlySpan<byte> state) => FeatureLevels.Initial;

    /// <summary>Names what a command's deletion of its key would drop of the workflow, or null.</summary>
    public virtual string? FindOwedByWorkflow(object machine, CommandContext context) => null;

    /// <summary>See <see cref="IStateMachine{TSelf}.ReadUniqueMembers"/>. Null for a key without a machine.</summary>
    public virtual object?[]? ReadUniqueMembers(object? machine) => null;

    /// <inheritdoc cref="IStateMachine{TSelf}.ReadIndexedSize"/>
    public virtual int ReadIndexedSize(object machine, string path) => -1;

    /// <summary>The items of its <see cref="IndexedCollections"/>, as far as generated code can count them.</summary>
    public int CountIndexedItems(object machine)
    {
        long items = 0;
        foreach (string path in IndexedCollections)
        {
            items += Math.Max(ReadIndexedSize(machine, path), 0);
        }

        return int.CreateSaturating(items);
    }

    public abstract object Create();

    public abstract void Invoke(object machine, ref MachineCall call);

    public virtual void InvokeProcedure(ref MachineCall call) => call.UnknownMethod();

    /// <summary>Writes the machine's whole state canonically.</summary>
    public abstract void Export(object machine, ref ArrayBufferWriter<byte> output);

    /// <summary>Makes a machine from what <see cref="Export"/> wrote.</summary>
    /// <exception cref="InvalidOperationException">Another build has written more than this one reads, or the class imports by itself, and what it made is not what was exported.</exception>
    public abstract object Import(ReadOnlySpan<byte> state);

    /// <summary>Writes the members that are not state collections.</summary>
    public virtual void ExportUntracked(object machine, ref ArrayBufferWriter<byte> output) => Export(machine, ref output);

    /// <summary>Writes the whole state but for the state collections, and lists those with their places.</summary>
    public virtual void ExportOutline(object machine, ref ArrayBufferWriter<byte> output, List<(int Offset, object Member)> collections) =>
        Export(machine, ref output);

    /// <summary>Makes a machine that shares the state collections of <paramref name="original"/>, and imports its other members.</summary>
    public virtual object Fork(object original, ReadOnlySpan<byte> untracked) => Import(untracked);

    /// <inheritdoc cref="IStateMachine{TSelf}.Visit"/>
    public abstract void Visit(object machine, SharedObjects shared);

    /// <summary>Replaces what a buffer holds by the machine's state.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="output">The buffer.</param>
    /// <param name="failure">What the user's code threw, if it could not: alike on every replica, since their states are equal.</param>
    public bool TryExport(object machine, ArrayBufferWriter<byte> output, [NotNullWhen(false)] out Exception? failure)
    {
        output.ResetWrittenCount();
        failure = null;
        try
        {
            Export(machine, ref output);
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            failure = exception;
        }

        return failure is null;
    }

    /// <summary>Makes a machine from what an export gave, unless the user's code throws.</summary>
    public bool TryImport(ReadOnlySpan<byte> state, [NotNullWhen(true)] out object? machine, [NotNullWhen(false)] out Exception? failure)
    {
        (machine, failure) = (null, null);
        try
        {
            machine = Import(state);
            return true;
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            failure = exception;
            return false;
        }
    }

    /// <summary>Why an import of what was just exported would not give that state again; null if it would. Only the bytes decide, so it is alike on every replica.</summary>
    public Exception? FindImportFault(ReadOnlySpan<byte> state)
    {
        if (!TryImport(state, out object? machine, out Exception? refusal))
        {
            return new InvalidOperationException(
                $"The state that the command leaves could not be restored, for code that a restore runs throws {refusal.GetType()}: {refusal.Message} "
                + "A constructor or setter must accept all that its object can become; check what only a new one must be in a factory method.",
                refusal);
        }

        var again = new ArrayBufferWriter<byte>(Contract.ExportMayVary ? 1 : state.Length);
        return Contract.ExportMayVary || (TryExport(machine, again, out _) && again.WrittenSpan.SequenceEqual(state)) ? null : new InvalidOperationException(
            "The state that the command leaves would come back from a restore as another one. A constructor or setter must store the object or collection that it is given, or an equal copy, "
            + "MemoryPack must be able to set all that it writes, and its callbacks and OnRestored may change only transient members.");
    }

    private uint FindLayout()
    {
        string lines = string.Join('\n', Contract.Sheet?.Lines.Where(line => line.Kind is LineKind.State or LineKind.Type or LineKind.Member) ?? []);

        // The contract shows a type with a converter as one with a member of this name.
        bool isGenerated = Contract is { Sheet: not null, HasOwnSnapshot: false, HasPackables: false, NeedsTrialImport: false }
            && !lines.Contains("Surrogate", StringComparison.Ordinal);
        return isGenerated ? XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(lines)) : OpaqueLayout;
    }

    private FrozenDictionary<uint, UndoKind> WaysOfCommands() =>
        Contract.Methods.Where(method => !method.IsQuery && !method.IsEffect)
            .ToFrozenDictionary(method => method.Tag, method => ProvenCommands.Contains(method.Tag) ? UndoKind.Replay : Contract.Undo);
}

/// <inheritdoc/>
/// <remarks>The node reaches the user's code only through this class, so each way in enters a <see cref="CultureScope"/>.</remarks>
internal sealed class MachineType<T> : MachineType
    where T : class, IStateMachine<T>
{
    // Generated code exposes its engine in no other way, and a new member would change the hash of every library with a workflow.
    private readonly WorkflowEngine<T>? _workflow = T.FindRefusal?.Target as WorkflowEngine<T>;
    private FrozenSet<uint>? _advancing;

    public MachineType()
    {
        Guards = T.VersionGuards;
    }

    public override MachineContract Contract { get; } = T.Contract;

    public override System.Reflection.Assembly Assembly => typeof(T).Assembly;

    public override string Build { get; } = $"{typeof(T).Module.ModuleVersionId} {typeof(T)}";

    /// <summary>Simulated builds are classes of different names, so they state which of their parts are the same.</summary>
    public string CodeHashes { get; init; } = T.CodeHashes;

    public override string Code => field ??= CodeIdentity.Of(CodeHashes, typeof(T).Assembly);

    public override string? MissingPart => this switch
    {
        { Contract.Text.Length: 0 } => null,
        { CodeHashes.Length: 0 } => "the hashes of its code",
        { HasWorkflow: true } when T.WorkflowOutlines.Length == 0 => "the outlines of its workflow",
        { HasWorkflow: true } when !BlockTable.AreListedIn(Assembly) || !BlockTable.AreCheckedIn(Assembly) =>
            "the list of its workflow's catch and finally blocks",
        { _workflow: { HasSignals: true, Signals.Count: 0 } } => "the commands of its workflow's signals",
        _ => null,
    };

    public override bool HasStateCollections { get; } = T.HasStateCollections;

    public override MigrationStep[] MigrationSteps => T.MigrationSteps();

    public override bool HasWorkflow => T.FindRefusal is not null;

    public override ImmutableArray<EffectPolicy> Effects { get; } = [.. T.Effects().Select(effect => new EffectPolicy(T.Contract, effect))];

    protected override uint[] ProvenCommands { get; } = T.ProvenCommands;

    protected override uint[] GuardedCommands { get; } = T.GuardedCommands;

    public override bool AdvancesWorkflow(uint tag) => _workflow is not null
        && (_advancing ??= Contract.Methods.Where(_workflow.Catalog.Advances).Select(command => command.Tag).ToFrozenSet()).Contains(tag);

    public override HeldOutcome[] FindAwaitedByCancel(object machine, HeldOutcome[] held) => _workflow!.FindAwaitedByCancel((T)machine, held);

    public override CommandRequest AnswerParent(WorkflowParent parent, AskResult outcome) =>
        CommandContext.Capture(scratch => _workflow!.Calls.AnswerParent(scratch, parent, outcome, value: null));

    public override void RequireCode(string key, ReadOnlySpan<byte> state, StateMigration? migration, bool isRestore = false)
    {
        using var culture = CultureScope.Enter();
        if (_workflow is null || IsInDevelopment?.Invoke() == true || !TryImport(state, out object? machine, out _))
        {
            return;
        }

        var check = new WorkflowRefusal<T>(_workflow, (T)machine, key) { IsRestore = isRestore };
        if ((check.Find() ?? check.FindDeletedSignal(step => migration?.HadValuesOf(step) == true)) is { } refusal)
        {
            throw new MigrationException(refusal);
        }
    }

    public override string? FindOwedByWorkflow(object machine, CommandContext context) =>
        _workflow is null ? null : WorkflowLifetime<T>.FindOwed(_workflow, (T)machine, context);

    public override int LevelOf(ReadOnlySpan<byte> state)
    {
        if (_workflow is not null && TryImport(state, out object? machine, out _))
        {
            return HistoryCodec.LevelOf(_workflow.Catalog.HistoryOf(machine));
        }

        return FeatureLevels.Initial;
    }

    public override object?[]? ReadUniqueMembers(object? machine)
    {
        using var culture = CultureScope.Enter();
        return machine is null ? null : T.ReadUniqueMembers((T)machine);
    }

    public override int ReadIndexedSize(object machine, string path) => T.ReadIndexedSize((T)machine, path);

    public override object Create()
    {
        using var culture = CultureScope.Enter();
        return T.Create();
    }

    public override void Invoke(object machine, ref MachineCall call)
    {
        using var culture = CultureScope.Enter();
        T.Invoke((T)machine, ref call);
        if (_workflow is not null && call is { IsKept: true, LeavesState: false })
        {
            WorkflowLifetime<T>.FollowForget(_workflow, (T)machine, call.Context);
        }
    }

    public override void InvokeProcedure(ref MachineCall call)
    {
        using var culture = CultureScope.Enter();
        T.InvokeProcedure(ref call);
    }

    public override void Visit(object machine, SharedObjects shared)
    {
        using var culture = CultureScope.Enter();
        T.Visit((T)machine, shared);
    }

    public override void Export(object machine, ref ArrayBufferWriter<byte> output)
    {
        using var culture = CultureScope.Enter();
        using MemoryPackWriterOptionalState? own = Contract.HasPackables ? MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref output, own ?? UntouchedStates.Writer);
        T.Export((T)machine, ref writer);
        writer.Flush();
    }

    public override void ExportUntracked(object machine, ref ArrayBufferWriter<byte> output)
    {
        using var culture = CultureScope.Enter();
        using MemoryPackWriterOptionalState? own =
            Contract.HasPackables ? MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref output, own ?? UntouchedStates.Writer);
        T.ExportUntracked((T)machine, ref writer);
        writer.Flush();
    }

    public override void ExportOutline(object machine, ref ArrayBufferWriter<byte> output, List<(int Offset, object Member)> collections)
    {
        using var culture = CultureScope.Enter();
        using MemoryPackWriterOptionalState? own =
            Contract.HasPackables ? MemoryPackWriterOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        var writer = new MemoryPackWriter<ArrayBufferWriter<byte>>(ref output, own ?? UntouchedStates.Writer);
        T.ExportOutline((T)machine, ref writer, collections);
        writer.Flush();
    }

    public override object Fork(object original, ReadOnlySpan<byte> untracked)
    {
        using var culture = CultureScope.Enter();
        T machine = T.Create();
        using MemoryPackReaderOptionalState readerState = MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default);
        var reader = new MemoryPackReader(untracked, readerState);
        T.ImportUntracked(machine, (T)original, ref reader);
        return machine;
    }

    public override object Import(ReadOnlySpan<byte> state)
    {
        using var culture = CultureScope.Enter();
        T machine = T.Create();
        using MemoryPackReaderOptionalState? own =
            Contract.HasPackables ? MemoryPackReaderOptionalStatePool.Rent(MemoryPackSerializerOptions.Default) : null;
        using var reader = new MemoryPackReader(state, own ?? UntouchedStates.Reader);
        // The reader is passed by reference, which a using variable does not allow.
        MemoryPackReader cursor = reader;
        T.Import(machine, ref cursor);
        if (cursor.Remaining != 0)
        {
            // What was read may look whole, but the last members of a newer build would be gone from the next snapshot on.
            throw new InvalidOperationException(
                $"{cursor.Remaining} of the {state.Length} bytes of a state of {typeof(T)} are left over: another build wrote them, for members that this one does not know. Start the node with that build.");
        }

        if (T.Contract.HasOwnSnapshot)
        {
            RequireSame(machine, state);
        }

        return machine;
    }

    /// <summary>
    /// Code that was written by hand may forget something in one direction. A replica that was restored would then go on with another state than one that never stopped,
    /// and nothing would say so before the next comparison.
    /// </summary>
    private void RequireSame(T machine, ReadOnlySpan<byte> state)
    {
        var output = new ArrayBufferWriter<byte>(Math.Max(1, state.Length));
        Export(machine, ref output);
        if (!output.WrittenSpan.SequenceEqual(state))
        {
            throw new InvalidOperationException(
                $"Import of {typeof(T)} does not restore what its Export gave: the {state.Length} bytes of the state, imported and exported again, come out as {output.WrittenCount} other ones. "
                + "Correct Import, or what Export leaves to chance, and start the node with that build.");
        }
    }
}

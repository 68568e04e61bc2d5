using System.Buffers;
using Dike.Uniqueness;
using Dike.Wire;
using Part = System.Collections.Generic.KeyValuePair<long, System.Collections.Generic.List<Dike.Client.KeyedRequest>>;

namespace Dike.Client;

/// <summary>
/// Makes one command of the commands of a transaction, and sends it to the first of their groups, which coordinates. That one is routed, repeated and applied once like any other.
/// </summary>
internal sealed class TransactionBuilder(ClientShell shell, DikeCallOptions? options) : IDikeTransaction
{
    /// <summary>Each form costs up to two calls to try.</summary>
    public const int MaxForms = 1_024;

    private const int UsualCommandBytes = 80;

    private readonly List<KeyedRequest> _commands = [];
    private readonly List<RingRoute> _layout = [];
    private Dictionary<KeyedRequest, Action<byte[]>>? _results;
    private HashSet<string>? _keylessMachines;
    private bool _isClosed;

    // The time that earlier plans have taken.
    private TimeSpan _spent;

    /// <summary>Whether a command was begun after the delegate had returned.</summary>
    public bool HasLateCommand { get; private set; }

    /// <summary>Whether a ring of the current plan has ever been split.</summary>
    public bool HasSplitRing => _layout.Exists(ring => !ring.Earlier.IsEmpty);

    /// <summary>The first command and its ring, once the transaction is being sent.</summary>
    public (KeyedRequest Command, RingRoute Ring) First => (_commands[0], _layout[0]);

    public void Close() => _isClosed = true;

    public TClient Get<TClient>(ClientContract<TClient> contract, string key, string? ring = null)
        where TClient : class
    {
        ArgumentNullException.ThrowIfNull(contract);

        // Its arguments may throw before the command is added.
        HasLateCommand |= _isClosed;
        if (contract.Machine.Scope == StateScope.Partition)
        {
            (_keylessMachines ??= []).Add(contract.Machine.Name);
        }

        DikeCallOptions? own = options is null && ring is null ? null : new DikeCallOptions
        {
            Timeout = options?.Timeout,
            MaxWait = options?.MaxWait,
            CommandId = options?.CommandId,
            IdempotencyKey = options?.IdempotencyKey,
            IdempotencyRetention = options?.IdempotencyRetention,
            Ring = ring ?? options?.Ring,
        };
        return contract.Create(new KeyChannel(shell, contract.Machine.UsableFor(typeof(TClient)), key, own) { Transaction = this });
    }

    /// <exception cref="InvalidOperationException">It is sent already, or has as many commands as it may.</exception>
    public void Add(KeyedRequest command)
    {
        if (_isClosed || _commands.Count == TransactionStep.MaxCount)
        {
            HasLateCommand = _isClosed;
            throw Fail.NoRoomInTransaction(command, _isClosed);
        }

        _commands.Add(command);
    }

    public TransactionResult<T> ResultOfLast<T>(Decode<T> decode)
    {
        KeyedRequest command = _commands[^1];
        var result = new TransactionResult<T>();
        _results ??= new(ReferenceEqualityComparer.Instance);
        _results.Add(command, value => result.Set(KeyChannel.DecodeValue(command.Method, value, decode)));
        return result;
    }

    public async Task RunAsync(Action<IDikeTransaction> build, CancellationToken cancellationToken)
    {
        try
        {
            build(this);
        }
        finally
        {
            Close();
        }

        if (!_commands.Exists(static command => command.Machine == UniqueContract.Name))
        {
            await SendAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        ManualClaim[] claims = [.. _commands.Select(ManualClaim.Of).OfType<ManualClaim>().Select(WithRings)];
        bool hasOneTry = options is { IdempotencyKey: not null } or { CommandId: not null };
        await new ManualClaims(new UniqueCalls(shell, _commands[0].Timeout, cancellationToken))
            .SendAsync(claims, hasOneTry, () => SendAsync(cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>
    /// A partition's place in the order in which all transactions take their groups, so that none waits for one that waits for it. A split
    /// keeps that order, so a transaction's coordinator afterwards is a child of the one before, and has its result.
    /// </summary>
    public static long PlaceOf(RingRoute ring, int partition) => ((long)ring.Origin * FrameLimits.MaxPartitions) + partition;

    /// <summary>Sends the commands that were added. If one of their rings is split meanwhile, it divides them again.</summary>
    public async Task SendAsync(CancellationToken cancellationToken)
    {
        if (_commands.Count == 0)
        {
            return;
        }

        long start = shell.Platform.Time.GetTimestamp();
        _spent = TimeSpan.Zero;

        // An abort for an old plan would be final under an id that the caller has chosen.
        bool needsRoutes = options is { IdempotencyKey: null, CommandId: not null };

        // The error of an earlier plan that may have run. No later error may then say that nothing was applied.
        DikeException? doubt = null;
        while (true)
        {
            try
            {
                await SendAsync(await PlanAsync(needsRoutes, cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DikeException error) when (error.IsOfOldLayout && shell.Platform.Time.GetElapsedTime(start) < _commands[0].Timeout)
            {
                _spent = shell.Platform.Time.GetElapsedTime(start);
                needsRoutes = error is DikeAbortedException;
                if (error.Outcome == Outcome.Unknown)
                {
                    doubt = error;
                }
            }
            catch (DikeException error) when (doubt is not null && error.Outcome == Outcome.NotApplied)
            {
                throw doubt;
            }
            catch (DikeCanceledException error)
            {
                // Not a filter: here the optimizing JIT of .NET 10.0.12 would leave the handler's variable null.
                if (doubt is null)
                {
                    throw;
                }

                throw new DikeCanceledException(error.CommandId, Outcome.Unknown, error.CancellationToken);
            }
        }
    }

    /// <summary>The ways in which the commands of these rings, in this order, are divided now and were divided before.</summary>
    public IEnumerable<Part[]> FormsOf(IEnumerable<string> rings) => rings.Select(DivisionsOf)
        .Aggregate<Part[][], IEnumerable<Part[]>>([[]], (forms, ring) => forms.SelectMany(_ => ring, (before, next) => (Part[])[.. before, .. next]));

    private async ValueTask<Part[]> PlanAsync(bool needsRoutes, CancellationToken cancellationToken)
    {
        _layout.Clear();
        List<Part> byGroup = new(2);
        foreach (KeyedRequest command in _commands)
        {
            // All commands of a ring must be divided by one layout, even if a new table arrives meanwhile.
            RingRoute? ring = FindPlanned(command.Ring) ?? (needsRoutes && _layout.Count == 0 ? null : shell.Ring(command.Ring));
            if (ring is null || ring.Machine != command.Machine)
            {
                ring = await RingChannel.RingAsync(shell, command, cancellationToken).ConfigureAwait(false);
            }

            _layout.Add(ring);
            AddInOrder(byGroup, PlaceOf(ring, ring.PartitionOf(command.Key)), command);
        }

        return [.. byGroup];
    }

    private RingRoute? FindPlanned(string name)
    {
        foreach (RingRoute ring in _layout)
        {
            if (ring.Name == name)
            {
                return ring;
            }
        }

        return null;
    }

    private async ValueTask SendAsync(Part[] parts, CancellationToken cancellationToken)
    {
        Frame answer;
        try
        {
            (answer, parts) = _commands[0].Extras is { } extras
                ? await new IdempotentTransaction(shell, this, extras, cancellationToken).SendAsync(parts).ConfigureAwait(false)
                : (await shell.CallAsync(RequestOf(parts), cancellationToken).ConfigureAwait(false), parts);
        }
        catch (CommandRejectedException error) when (error.RejectionCode == CallResult.IdReusedCode && HasSplitRing)
        {
            if (await FindEarlierAsync(parts, cancellationToken).ConfigureAwait(false) is not { } earlier)
            {
                throw;
            }

            (answer, parts) = earlier;
        }

        if (_results is not null)
        {
            SetResults(parts.SelectMany(part => part.Value), ((CallResult)answer).Value.Span);
        }
    }

    /// <summary>
    /// Looks for the result of a first call under the same id from before a split. Such a form cannot run now, because one of its parts
    /// has keys of several partitions.
    /// </summary>
    private async Task<(Frame Answer, Part[] Sent)?> FindEarlierAsync(Part[] parts, CancellationToken cancellationToken)
    {
        Part[]? aborted = null;
        foreach (Part[] then in FormsOf(parts.Select(part => part.Value[0].Ring).Distinct()).Skip(1).Take(MaxForms).Where(WasPossible))
        {
            var answer = (CallResult)await shell.CallAsync(RequestOf(then) with { SkipsOtherForms = true }, cancellationToken).ConfigureAwait(false);
            if (answer.Status == CallStatus.Done)
            {
                return (answer, then);
            }

            if (answer.Status == CallStatus.Aborted)
            {
                aborted = then;
            }
        }

        // No form has committed, so the split has aborted the first call. Its stored answer tells the caller.
        return aborted is null ? null : (await shell.CallAsync(RequestOf(aborted), cancellationToken).ConfigureAwait(false), aborted);

        // Only the child of a split aborts foreign keys.
        bool WasPossible(Part[] form) => form.GroupBy(part => part.Value[0].Ring)
            .All(ring => !FindPlanned(ring.Key)!.Earlier.IsEmpty || ring.Count() == parts.Count(part => part.Value[0].Ring == ring.Key));
    }

    /// <summary>The distinct ways in which a ring's commands are divided by its partition count, and by each earlier one.</summary>
    private Part[][] DivisionsOf(string ring)
    {
        int count = FindPlanned(ring)!.Partitions.Length;
        return
        [
            .. Enumerable.Range(1, count).Reverse().Where(earlier => count % earlier == 0).Select(Divide)
                .DistinctBy(parts => string.Join(' ', parts.Select(part => part.Value.Count))),
        ];

        Part[] Divide(int partitions)
        {
            List<Part> parts = [];
            foreach (KeyedRequest command in _commands.Where(command => command.Ring == ring))
            {
                AddInOrder(parts, KeyRing.PartitionOf(command.Key, partitions), command);
            }

            return [.. parts];
        }
    }

    public KeyedRequest RequestOf(Part[] parts)
    {
        KeyedRequest first = parts[0].Value[0];
        CommandId? id = options is { IdempotencyKey: null } ? options.CommandId : null;
        ReadOnlyMemory<byte> message = Encode(parts, command => command.ToStep());
        return new KeyedRequest(first.Ring, first.Machine, TransactionPart.Command, Consistency.Linearizable, first.Key, message, id)
        {
            Timeout = _commands[0].Timeout - _spent,
            HasClientTimeout = _commands[0].HasClientTimeout,
            Extras = _commands[0].Extras,
            Plan = new TransactionPlan([.. parts.SelectMany(part => part.Value)], _layout, stepOf => Encode(parts, stepOf)),
        };
    }

    private ManualClaim WithRings(ManualClaim claim) => claim with
    {
        Rings =
        [
            .. _commands.Where(command => command.Key == claim.Owner && _keylessMachines?.Contains(command.Machine) != true)
                .Select(command => command.Ring).Distinct().Order(StringComparer.Ordinal),
        ],
    };

    private void SetResults(IEnumerable<KeyedRequest> sent, ReadOnlySpan<byte> values)
    {
        var reader = new WireReader(values);
        foreach (KeyedRequest command in sent)
        {
            byte[] value = reader.Bytes(int.MaxValue);
            _results!.GetValueOrDefault(command)?.Invoke(value);
        }
    }

    private static void AddInOrder(List<Part> parts, long group, KeyedRequest command)
    {
        int index = 0;
        while (index < parts.Count && parts[index].Key < group)
        {
            index++;
        }

        if (index == parts.Count || parts[index].Key > group)
        {
            parts.Insert(index, new Part(group, new(1)));
        }

        parts[index].Value.Add(command);
    }

    private ReadOnlyMemory<byte> Encode(Part[] parts, Func<KeyedRequest, TransactionStep> stepOf)
    {
        var output = new ArrayBufferWriter<byte>(UsualCommandBytes * _commands.Count);
        var writer = new WireWriter(output);
        writer.Byte((byte)(_results is not null ? SystemCommandKind.BeginWithValues : SystemCommandKind.Begin));
        writer.Int32(parts.Length);
        foreach ((_, List<KeyedRequest> commands) in parts)
        {
            new GroupAddress(commands[0].Ring, commands[0].Machine, commands[0].Key).Write(writer);
            writer.Int32(commands.Count);
            foreach (KeyedRequest command in commands)
            {
                stepOf(command).Write(writer);
            }
        }

        return output.WrittenMemory;
    }
}

namespace Dike.Testing.Workloads;

/// <summary>A key with two names. Every way in which a command can run changes them.</summary>
internal abstract class HandleBase
{
    private string _name = "";
    private string? _alias;

    // Always empty, so that every alias is a value with an empty member.
    private string? _realm;

    protected abstract int Open { get; }

    [Command]
    public void Rename(string name) => _name = name;

    [Command]
    public void SetBoth(string name, string? alias)
    {
        _name = name;
        _realm ??= "";
        _alias = alias;
    }

    /// <summary>Reads within a transaction, which sees all its keys at one instant.</summary>
    [Command]
    public (string Name, string? Alias) Peek() => (_name, _alias);

#pragma warning disable CA1822 // A command is an instance method.
    [Command]
    public void Drop(CommandContext context) => context.Forget();
#pragma warning restore CA1822

    [Query]
    public (string Name, string? Alias, int Open) Read() => (_name, _alias, Open);
}

[StateMachine, DikeUnique("Name", "_name", IgnoreCase = true), DikeUnique("Alias", "_realm", "_alias")]
internal sealed partial class Handle : HandleBase
{
    private int _open;

    protected override int Open => _open;

    [Command]
    public void AskToRename(string key, string name, CommandContext context)
    {
        _open++;
        context.Ask<Handle>(key, nameof(Renamed)).Rename(name);
    }

    [Command(Internal = true)]
    internal void Renamed(AskResult result) => _open--;

    [Command]
    public void RenameLater(string name, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(20)).Rename(name);
}

/// <summary>Has no rule, so its keys may share names.</summary>
[StateMachine(nameof(Handle), ClientName = nameof(BareHandle))]
internal sealed partial class BareHandle : HandleBase
{
    private int _open;

    protected override int Open => _open;

    [Command]
    public void AskToRename(string key, string name, CommandContext context)
    {
        _open++;
        context.Ask<BareHandle>(key, nameof(Renamed)).Rename(name);
    }

    [Command(Internal = true)]
    internal void Renamed(AskResult result) => _open--;

    [Command]
    public void RenameLater(string name, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(20)).Rename(name);
}

/// <summary>Keeps the rules through a migration.</summary>
[StateMachine(nameof(Handle), ClientName = nameof(WideHandle))]
[DikeUnique("Name", "_name", IgnoreCase = true), DikeUnique("Alias", "_realm", "_alias")]
internal sealed partial class WideHandle : HandleBase
{
    private long _open;

    protected override int Open => (int)_open;

    [Command]
    public void AskToRename(string key, string name, CommandContext context)
    {
        _open++;
        context.Ask<WideHandle>(key, nameof(Renamed)).Rename(name);
    }

    [Command(Internal = true)]
    internal void Renamed(AskResult result) => _open--;

    [Command]
    public void RenameLater(string name, CommandContext context) => context.After(this, TimeSpan.FromMilliseconds(20)).Rename(name);
}

namespace Dike.Testing.Tests.Procedures;

/// <summary>An array of a billion of these takes 32 TB.</summary>
[System.Runtime.CompilerServices.InlineArray(4_096)]
internal struct Slab
{
    private long _first;
}

/// <summary>A state that only an export can undo.</summary>
[StateMachine, StateIndex("ByDone", nameof(_isDone))]
internal sealed partial class Folio
{
    private readonly List<string> _lines = [];
    private string _parent = "";
    private bool _isDone;

    [Command]
    public void Add(int length) => _lines.Add(new string('x', length));

    [Command]
    public void Adopt(string parent) => _parent = parent;

    [Command]
    public void Finish() => _isDone = true;

    [Command]
    public void Remind(int times, CommandContext context)
    {
        for (int left = times; left > 0; left--)
        {
            context.After(this, TimeSpan.FromDays(1)).Finish();
        }
    }

    [Command]
    public int Allocate(int count)
    {
        _lines.Add("lost");
        return new long[count].Length;
    }

    [Command]
    public int Reserve(int slabs)
    {
        _lines.Add("lost");
        return new Slab[slabs].Length;
    }

    [Command]
    public void Tell(string key, CommandContext context) => context.Send<Folio>(key).Finish();

    [Command]
    public void Label(CommandContext context) => _parent = context.GetSetting("Label", "none");

    [Command(Internal = true)]
    internal void Delete(CommandContext context) => context.Forget();

    [Query]
    public string Parent() => _parent;

    [Query]
    public int Lines() => _lines.Count;

    [Query]
    public string Text() => string.Concat(_lines);
}

/// <summary>State collections, one of them indexed, and an indexed plain list.</summary>
[StateMachine, StateIndex("ByTag", nameof(_tags)), StateIndex("ByMark", nameof(_marks))]
internal sealed partial class Binder
{
    private readonly StateList<string> _pages = new();
    private readonly StateSet<string> _tags = new();
    private readonly List<string> _marks = [];

    [Command]
    public void Add(int length) => _pages.Add(new string('x', length));

    [Command]
    public void Tag(string tag) => _tags.Add(tag);

    [Command]
    public void Mark(string mark) => _marks.Add(mark);

    [Command]
    public int Reserve(int slabs)
    {
        _pages.Add("lost");
        return new Slab[slabs].Length;
    }

    [Query]
    public int Lines() => _pages.Count;
}

[StateMachine]
internal sealed partial class Surveyor
{
    [Command]
    public void LabelLater(string key, CommandContext context) => context.After(this, TimeSpan.FromSeconds(1)).Label(key);

    [Procedure]
    private static void Label(string key, ProcedureContext call) => call.Folio(key).Label();

    [Procedure(ReadOnly = true)]
    private static int ReadDepth(string key, ProcedureContext call) => Depth(key, call);

    [Procedure]
    private static int WriteDepth(string key, ProcedureContext call)
    {
        call.Folio(key).Add(1);
        return DepthWithLinq(key, call);
    }

    [Procedure]
    private static void AddToAll(bool toBinders, int first, int count, int length, ProcedureContext call)
    {
        for (int key = first; key < first + count; key++)
        {
            if (toBinders)
            {
                call.Binder($"k{key}").Add(length);
            }
            else
            {
                call.Folio($"k{key}").Add(length);
            }
        }
    }

    [Procedure(ReadOnly = true)]
    private static int CountLines(bool ofBinders, int count, ProcedureContext call) =>
        Enumerable.Range(0, count).Sum(key => ofBinders ? call.Binder($"k{key}").Lines() : call.Folio($"k{key}").Lines());

    [Procedure(ReadOnly = true)]
    private static int ReadText(string key, int times, ProcedureContext call) => Enumerable.Range(0, times).Sum(_ => call.Folio(key).Text().Length);

    [Procedure]
    private static void Remind(int commands, int times, ProcedureContext call)
    {
        for (int left = commands; left > 0; left--)
        {
            call.Folio("reminded").Remind(times);
        }
    }

    [Procedure]
    private static int FinishOldest(int count, bool isDescending, ProcedureContext call)
    {
        ProcedureMatches open = isDescending ? call.FolioPartitions().ByDone(false).Descending() : call.FolioPartitions().ByDone(false);
        int finished = 0;
        for (; finished < count && open.FirstOrDefault() is { } key; finished++)
        {
            call.Folio(key).Finish();
        }

        return finished;
    }

    [Procedure]
    private static int Retag(string key, int rounds, ProcedureContext call)
    {
        int found = 0;
        for (int round = 0; round < rounds; round++)
        {
            call.Binder(key).Tag($"{key}-{round}");
            found += (int)call.BinderPartitions().ByTag($"{key}-{round}").Count();
        }

        return found;
    }

    [Procedure]
    private static void Remark(string key, int rounds, ProcedureContext call)
    {
        for (int round = 0; round < rounds; round++)
        {
            call.Binder(key).Mark($"{key}-{round}");
            _ = call.BinderPartitions().ByMark($"{key}-{round}").Count();
        }
    }

    [Procedure(ReadOnly = true)]
    private static long Filter(string key, int rounds, bool isNarrow, ProcedureContext call) => Enumerable.Range(0, rounds).Sum(round =>
        call.BinderPartitions().ByTag($"{key}-0")
            .And(isNarrow ? call.BinderPartitions().ByTag($"{key}-{round}") : call.BinderPartitions().ByTag())
            .Count());

    [Procedure]
    private static int Reserve(string key, int own, int ofStep, ProcedureContext call)
    {
        call.Folio(key).Add(1);
        call.Binder(key).Add(1);
        return call.Binder(key).Reserve(ofStep) + new Slab[own].Length;
    }

    [Procedure]
    private static void Delete(int first, int count, ProcedureContext call)
    {
        for (int key = first; key < first + count; key++)
        {
            call.Folio($"k{key}").Delete();
        }
    }

    [Procedure]
    private static void Touch(string key, ProcedureContext call) => call.Folio(key).Add(1);

    private static int Depth(string key, ProcedureContext call) => call.Folio(key).Parent() is { Length: > 0 } parent ? 1 + Depth(parent, call) : 0;

    private static int DepthWithLinq(string key, ProcedureContext call) =>
        call.Folio(key).Parent().Split(' ').Where(parent => parent.Length > 0).Sum(parent => 1 + DepthWithLinq(parent, call));
}

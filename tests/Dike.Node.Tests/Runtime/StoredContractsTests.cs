using Dike.Node.Persistence;
using Dike.Node.Runtime;
using Dike.Node.Tests.Running;
using Dike.Storage;

namespace Dike.Node.Tests.Runtime;

/// <summary>One build after the other starts on a directory. A build is the lines of its contract, with a comma between them.</summary>
public sealed class StoredContractsTests : IDisposable
{
    private const string Head = "machine | key | 1 | 1";
    private const string Add = "command Add | 9fd728c6 | (n: Int64) | Int64";
    private const string Sum = "state sum | 1 | Int64";
    private const string First = $"{Head},{Add},{Sum}";
    private const string Retyped = $"{Head},command Add | 9fd728c6 | (n: Double) | Int64,{Sum}";
    private const string Floating = $"{Head},{Add},state sum | 1 | Double";

    private readonly TemporaryDirectory _place = new();
    private readonly RecordingLoggers _log = new();
    private readonly DataDirectory _directory;

    public StoredContractsTests() => _directory = DataDirectory.Open(_place.Path);

    [Theory]
    [InlineData(Retyped, false, "parameter n of Add changes from Int64 to Double")]
    [InlineData($"machine | partition | 1 | 1,{Add},{Sum}", false, "the scope changes from key to partition")]
    [InlineData($"{Head},query Add | 9fd728c6 | (n: Int64) | Int64,{Sum}", false, "command Add changes to query Add")]
    [InlineData(Floating, true, "state member sum changes from Int64 to Double")]
    [InlineData($"{Head},{Add},state count | 1 | Int64,state sum | 2 | Int64", true, "state member sum changes from number 1 to 2")]
    public void Admit_BuildThatWouldMisread_IsRefusedAndNotNoted(string build, bool hasSnapshot, string words)
    {
        Start(First);
        byte[]? before = _directory.ReadDocument(ContractsDocument.DocumentName);

        DikeConfigurationException refused = Assert.Throws<DikeConfigurationException>(() => Start(build, hasSnapshot));

        Assert.Contains($"This build would misread the data, because {words}. ", refused.Message, StringComparison.Ordinal);
        Assert.EndsWith("set Dike:StateMachines:Purse:AcceptedContract to ab12.", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, _directory.ReadDocument(ContractsDocument.DocumentName));
    }

    [Theory]
    [InlineData($"{First},state fees | 2 | Int64 = initial")]
    [InlineData($"{Head},command Add | 9fd728c6 | (amount: Int64; fee: Int64 = default) | Int64,state total | 1 | Int64")]
    [InlineData($"{Head},command Add | 9fd728c6 | (n: Int64) | void,{Sum}")]
    [InlineData($"{Head},{Sum}")]
    public void Admit_BuildThatReadsAlike_StartsAndCanBeTakenBack(string build)
    {
        Start(First);
        Start(build);
        Start(First);

        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void Admit_StateChangedBeforeAnySnapshot_IsWhatLaterOnesHave()
    {
        Start(First);
        Start(Floating, hasSnapshot: false);
        Start(Floating);

        Assert.Throws<DikeConfigurationException>(() => Start(First));
    }

    [Theory]
    [InlineData("state fees | 2 | Int64 = initial", "state rate | 2 | Double = initial")]
    [InlineData("command Pay | 00000007 | (n: Int64) | void", "command Pay | 00000007 | (n: Double) | void")]
    public void Admit_BehindABuildThatWasTakenBack_MustFitThatToo(string takenBack, string next)
    {
        Start(First);
        Start($"{First},{takenBack}");
        Start(First);

        Assert.Throws<DikeConfigurationException>(() => Start($"{First},{next}"));
    }

    [Fact]
    public void Admit_StateChangedAndCommandDroppedBeforeAnySnapshot_StillKnowsTheCommand()
    {
        Start(First);
        Start($"{Head},state sum | 1 | Double", hasSnapshot: false);

        Assert.Throws<DikeConfigurationException>(() => Start($"{Head},command Add | 9fd728c6 | (n: Double) | Int64,state sum | 1 | Double"));
        Start(Floating);
    }

    [Fact]
    public void Admit_BehindABuildWithoutTheMachine_StillKnowsIt()
    {
        Start(First);
        Admit(new StateMachineCollection(), hasSnapshot: true);

        Assert.Throws<DikeConfigurationException>(() => Start(Retyped));
    }

    [Fact]
    public void Admit_BuildsThatOnlyAdd_LeaveOneContract()
    {
        string third = $"{First},state fees | 2 | Int64 = initial,command Pay | 00000007 | () | void";
        Start(third);
        byte[]? alone = _directory.ReadDocument(ContractsDocument.DocumentName);
        File.Delete(_directory.DocumentPath(ContractsDocument.DocumentName));

        Start(First);
        Start($"{First},state fees | 2 | Int64 = initial");
        Start(third);

        Assert.Equal(alone, _directory.ReadDocument(ContractsDocument.DocumentName));
    }

    [Fact]
    public void Admit_AcceptedContract_ExcusesThatBuildAlone()
    {
        Start(First);
        Assert.Throws<DikeConfigurationException>(() => Start(Retyped, accepted: "cd34"));

        Start(Retyped, accepted: "AB12");
        Start(Retyped);

        Assert.Contains("parameter n of Add", _log.Single(2117).Text, StringComparison.Ordinal);
        Assert.Throws<DikeConfigurationException>(() => Start(First));
    }

    [Fact]
    public void Admit_DamagedDocument_IsSaidAndMadeAnew()
    {
        Start(First);
        string path = _directory.DocumentPath(ContractsDocument.DocumentName);
        byte[] bytes = File.ReadAllBytes(path);
        bytes[bytes.AsSpan().IndexOf("Purse"u8)] ^= 1;
        File.WriteAllBytes(path, bytes);

        Start(First);

        Assert.Contains(path, _log.Single(2118).Text, StringComparison.Ordinal);
        Assert.Throws<DikeConfigurationException>(() => Start(Retyped));
    }

    public void Dispose()
    {
        _directory.Dispose();
        _place.Dispose();
        _log.Dispose();
    }

    private void Start(string build, bool hasSnapshot = true, string? accepted = null)
    {
        StateMachineCollection machines = new StateMachineCollection().Add(new ContractAlone(string.Concat(build.Split(',').Select(line => $"Purse {line}\n"))));
        machines.OptionsOf("Purse").AcceptedContract = accepted;
        Admit(machines, hasSnapshot);
    }

    private void Admit(StateMachineCollection machines, bool hasSnapshot) => new StoredContracts(_directory, "a", machines, _ => hasSnapshot, _log.CreateLogger("")).Admit();
}

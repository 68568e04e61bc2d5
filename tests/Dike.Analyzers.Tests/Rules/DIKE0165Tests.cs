using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>A procedure passes its caller's value to a parameter with a validation attribute.</summary>
public sealed class DIKE0165Tests
{
    [Fact]
    public Task ParameterThatIsPassedOn_NeedsTheAttributesOfItsTarget() => MarkedLines.AssertAsync(
        "using System.ComponentModel.DataAnnotations;\n" + Procedures.InMachine("""
            [Command] public void Pay([Range(1, 100)] long cents, string note) => _count += (int)cents;
            [Query] public int Find([Required, MaxLength(9)] string name) => name.Length;
            static void Help(ProcedureContext call, int amount) => Forward(amount, call);
            static void Forward(int sum, ProcedureContext call) => call.M("k").Pay(sum, "");
            [Procedure] static void Direct(int cents, ProcedureContext call) => call.M("k").Pay(cents, ""); // DIKE0165 whose [Range] is not
            [Procedure] static void Named(int n, ProcedureContext call) => call.M("k").Pay(note: "", cents: n); // DIKE0165 to 'Pay'
            [Procedure] static void Helped(int cents, ProcedureContext call) => Help(call, cents); // DIKE0165
            [Procedure(ReadOnly = true)] static int Half([Required] string s, ProcedureContext call) => call.M("k").Find(s); // DIKE0165 [MaxLength]
            [Procedure] static void Checked([Range(1, 50)] int cents, string note, ProcedureContext call) => call.M("k").Pay(cents, note);
            [Procedure] static void Computed(string note, ProcedureContext call) => call.M("k").Pay(call.M("k").Count(), note);
            [Procedure(Internal = true)] static void Own(int cents, ProcedureContext call) => call.M("k").Pay(cents, "");
            """));

    [Fact]
    public Task MembersAndItems_NeedThemToo() => MarkedLines.AssertAsync(
        "using System.ComponentModel.DataAnnotations;\n" + Procedures.InMachine(
            """
            [Command] public int Pay([Range(1, 100)] int cents) => _count += cents;
            [Procedure] static void Wider([Range(-100, 100)] int cents, ProcedureContext call) => call.M("k").Pay(cents); // DIKE0165
            [Procedure] static void Member(Leg leg, ProcedureContext call) => call.M("k").Pay(leg.Loose); // DIKE0165
            [Procedure] static void Local(Leg leg, ProcedureContext call) { int cents = leg.Loose; call.M("k").Pay(cents); } // DIKE0165
            [Procedure] static void Items(int[] all, ProcedureContext call) { foreach (int one in all) call.M("k").Pay(one); } // DIKE0165
            [Procedure] static void First(List<int> all, ProcedureContext call) => call.M("k").Pay(all[0]); // DIKE0165
            [Procedure] static int Query(Leg[] all, ProcedureContext c) => all.Where(l => l.Loose > 9).Sum(l => c.M("k").Pay(l.Loose)); // DIKE0165
            [Procedure] static void Fine(Leg[] all, ProcedureContext call) { foreach (Leg leg in all) call.M("k").Pay(leg.Checked); }
            [Procedure] static void Counted(int[] all, ProcedureContext call) => call.M("k").Pay(all.Length);
            """,
            "public sealed record Leg(int Loose, [Range(1, 100, ErrorMessage = \"No\")] int Checked);"));
}

using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0144Tests
{
    [Fact]
    public Task KeysOfALookUp_IsFlagged_AndItsReplacementsAreNot() => Procedures.AssertAsync(
        """
        [Procedure] static int Sum(ProcedureContext call) => call.SalePartitions().ByCents().Keys(9).Count; // DIKE0144 in foreach or LINQ
        static int Bounded(ProcedureContext call) => call.SalePartitions().ByCents().From(1).Keys(limit: 9).Count; // DIKE0144 write Take(count)
        static Func<int, IReadOnlyList<string>> Group(ProcedureMatches matches) => matches.Keys; // DIKE0144
        [Procedure] static int Fine(ProcedureContext call)
        {
            ProcedureMatches all = call.SalePartitions().ByCents();
            foreach (string key in all) call.M(key).Add();
            return all.Take(3).Count + all.Sum(key => key.Length) + (all.Any() ? all.First().Length : new SortedList<int, int>().Keys.Count);
        }
        #pragma warning disable DIKE0144
        [Procedure] static int Replayed(ProcedureContext call) => call.SalePartitions().ByCents().Keys(9).Count;
        """,
        """
        [StateMachine, StateIndex("ByCents", nameof(_cents))]
        public partial class Sale { private int _cents; [Command] public void Set(int cents) => _cents = cents; }
        """);
}

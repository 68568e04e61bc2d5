using System.Globalization;

namespace Dike.Testing.Workloads;

/// <summary>Checks the postings of all purses, once nothing is pending.</summary>
internal sealed class PurseAudit(SimulationContext run, Dictionary<string, Posting[]> purses)
{
    /// <summary>A dead letter that is retried comes after later messages, so those that may bounce have no order.</summary>
    public void CheckMessages(Func<int, bool> mayBounce)
    {
        long lost = All(PostingKind.Sent).Sum(Amount) - All(PostingKind.Received).Sum(Amount);
        run.Require(lost == 0, $"Messages have {(lost > 0 ? "lost" : "invented")} money: {Math.Abs(lost)}.");
        foreach ((string from, string to) in purses.Keys.SelectMany(_ => purses.Keys, (one, other) => (one, other)))
        {
            (string sent, string received) = (Entries(from, PostingKind.Sent, to), Entries(to, PostingKind.Received, from));
            run.Require(sent == received, $"{from} has sent {sent} to {to}, which has received {received}.");
        }

        static long Amount(Posting posting) => Math.Abs(posting.Entry);

        string Entries(string key, PostingKind kind, string other) => string.Join(' ', purses[key]
            .Where(one => one.Kind == kind && one.Other == other).Select(one => one.Entry).OrderBy(entry => mayBounce(entry) ? entry : 0));
    }

    /// <param name="requests">What the service was asked, by this cluster and by the one that it was restored from.</param>
    /// <param name="first">The first request of this cluster.</param>
    public void CheckEffects(List<(int Entry, Guid Id)> requests, int first)
    {
        ILookup<int, string> ids = requests.Distinct().ToLookup(request => request.Entry, request => $"{request.Id}");
        ILookup<string, int> results = All(PostingKind.Ended).ToLookup(result => result.Other, result => result.Entry);
        foreach ((_, int entry, string id) in All(PostingKind.Started))
        {
            if (WasCancelled(id))
            {
                run.Require(!results.Contains(id), $"Entry {entry} was cancelled, and has a result.");
                continue;
            }

            bool isRight = ids[entry].SequenceEqual([id]) ? !Has(PostingKind.Untried, id) : !ids.Contains(entry) && Has(PostingKind.Stopped, id);
            run.Require(isRight, $"Entry {entry} was started as {id}, and billed as [{string.Join(", ", ids[entry])}].");
            run.Require(results[id].ToArray() is [int value] && (value == 0 || value == entry), $"Entry {entry} has {results[id].Count()} results.");
        }

        int[] unknown = [.. requests.Skip(first).Select(request => request.Entry).Except(All(PostingKind.Started).Select(one => one.Entry))];
        run.Require(unknown.Length == 0, $"Entry {unknown.FirstOrDefault()} was billed, and its command has not committed.");
        foreach (IGrouping<int, PostingKind> entry in purses.Values.SelectMany(purse => purse).GroupBy(one => one.Entry, one => one.Kind))
        {
            run.Require(entry.ToArray() is not [.., PostingKind.Ended, PostingKind.Reminded], $"The cancelled timer of entry {entry.Key} has fired.");
        }
    }

    /// <summary>Each mail has one id of its own, in this cluster and in the one that it was restored from.</summary>
    public void CheckMails(List<(int Entry, Guid Id)> mails)
    {
        foreach (IGrouping<int, (int Entry, Guid Id)> entry in mails.Distinct().GroupBy(mail => mail.Entry))
        {
            run.Require(entry.Count() == 1, $"Entry {entry.Key} was mailed under {entry.Count()} ids.");
        }

        run.Require(mails.Distinct().CountBy(mail => mail.Id).All(id => id.Value == 1), "Two entries were mailed under one id.");
    }

    /// <summary>A request has one reply with its true outcome or a timeout, or none if the waiting was cancelled.</summary>
    public void CheckRequests()
    {
        ILookup<string, int> replies = All(PostingKind.Answered).ToLookup(reply => reply.Other, reply => reply.Entry);
        foreach ((_, int entry, string id) in All(PostingKind.Asked))
        {
            int expected = PurseBase.OutcomeOf(entry) == AskOutcome.Succeeded ? entry : -(int)PurseBase.OutcomeOf(entry);
            bool isAnswered = replies[id].ToArray() is [int only]
                && (only == expected || (only == -(int)AskOutcome.TimedOut && PurseBase.TimeoutOf(entry) is not null));
            run.Require(WasCancelled(id) ? !replies.Contains(id) : isAnswered, $"Entry {entry} has the replies [{string.Join(", ", replies[id])}].");
        }
    }

    /// <summary>A schedule runs until it is cancelled, never early, and at most once in a period.</summary>
    public void CheckSchedules()
    {
        ILookup<int, long> times = All(PostingKind.Renewed).ToLookup(one => one.Entry, TimeOf);
        run.Require(times.Count == All(PostingKind.Subscribed).Count(), "A schedule has never run, or that of a rejected command has.");
        foreach (Posting start in All(PostingKind.Subscribed))
        {
            long period = PurseBase.PeriodOf(start.Entry).Ticks;
            long origin = start.Entry % 2 == 0 ? TimeOf(start) : TimeOf(start) / period * period;
            long[] periods = [.. times[start.Entry].Select(time => (time - origin) / period)];
            run.Require(
                periods is [> 0, ..] && periods.Length == PurseBase.Renewals && periods.Distinct().Count() == periods.Length,
                $"The schedule of entry {start.Entry} has run in the periods [{string.Join(", ", periods)}].");
        }

        static long TimeOf(Posting posting) => long.Parse(posting.Other, CultureInfo.InvariantCulture);
    }

    /// <summary>No GUID, random number or id of an effect or request comes twice, in one key or in two.</summary>
    public void CheckDraws(string[][] draws)
    {
        IEnumerable<string> ids = All(PostingKind.Started).Concat(All(PostingKind.Asked)).Select(posting => posting.Other);
        string? repeated = draws.SelectMany(ofKey => ofKey).Concat(ids).CountBy(value => value).FirstOrDefault(one => one.Value > 1).Key;
        run.Require(repeated is null, $"{repeated} was drawn twice.");
    }

    public void CheckCall(int[] entries, Outcome outcome)
    {
        int[] times = [.. entries.Select(entry => All(PostingKind.Called).Count(one => one.Entry == entry))];
        int expected = outcome switch { Outcome.Applied => 1, Outcome.Unknown => Math.Min(times[0], 1), _ => 0 };
        run.Require(times.All(count => count == expected), $"Entry {entries[0]} ({outcome}) ran {string.Join(" and ", times)} times.");
    }

    private bool Has(PostingKind kind, string id) => All(kind).Any(posting => Guid.Parse(posting.Other) == Guid.Parse(id));

    private bool WasCancelled(string id) => purses.Values.Any(purse => purse.SkipWhile(one => one.Other != id).Skip(1)
        .FirstOrDefault(one => one.Other == id || one.Kind == PostingKind.Cancelled) is { Kind: PostingKind.Cancelled });

    private IEnumerable<Posting> All(PostingKind kind) => purses.Values.SelectMany(purse => purse).Where(posting => posting.Kind == kind);
}

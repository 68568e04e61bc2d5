// A key's page, as KeyReport.cs describes it. It reads only when asked, because a state can be large.

const outcomeTones = { Succeeded: "Good", Completed: "Good", Pending: "Info", Running: "Info", Failed: "Critical", TimedOut: "Warning" };

const outcomeBadge = name => badge(outcomeTones[name] ?? "", name.replace(/\B[A-Z]/g, letter => ` ${letter.toLowerCase()}`));
const dateOf = time => element("time", "", time ? new Date(time).toLocaleString("sv") : "–");

function partOf(title, list, draw, className = "") {
    if (!list) {
        return [];
    }

    const isEmpty = list.items.length + list.gaps.length === 0;
    const heading = element("h2", "", title, isEmpty ? element("small", "", "none") : []);
    return element("section", isEmpty ? "" : className, heading, list.items.length > 0 ? draw(list.items) : [], list.gaps.map(gapOf));
}

function stepOf({ number, step }) {
    const until = step.dueAt ? [" until ", dateOf(step.dueAt)] : [];
    return [
        number,
        [step.name, step.error ? element("p", "Critical toned", step.error) : ""],
        outcomeBadge(step.outcome),
        step.endedAt ? dateOf(step.endedAt) : ["since ", dateOf(step.startedAt), ...until],
    ];
}

function workflowPart({ workflow, steps }) {
    const facts = [
        workflow?.waitsFor.length > 0 && `waits for ${[...new Set(workflow.waitsFor)].join(", ")}`,
        workflow?.isCancelRequested && "cancel requested",
        workflow?.progress && `progress: ${workflow.progress}`,
    ];
    const title = ["Workflow ", workflow ? outcomeBadge(workflow.phase) : "", element("small", "", facts.filter(Boolean).join("; "))];
    const rows = steps.items.length > 0 ? table(["#", "Step", "Outcome", "Time"], steps.items.map(stepOf)) : [];
    return element("section", "wide", element("h2", "", title), rows, steps.gaps.map(gapOf));
}

function statePart({ state, stateError }) {
    const size = element("small", "", state ? `${formatBytes(state.bytes)} ` : "");
    const cut = state?.shownBytes < state?.bytes ? badge("Warning", `Cut off after ${formatBytes(state.shownBytes)}`) : [];
    const missing = stateError ? gapOf(`Could not be read. ${stateError}`) : note("This key has no state. It never had one, or was forgotten.");
    const part = element("section", "wide", element("h2", "", "State", size, cut), state ? textBlock(state.json) : missing);
    return Object.assign(part, { id: "state" });
}

function keyPageOf({ report }) {
    const noticeOf = ({ title, text, repairs }) =>
        element("article", "Critical wide", element("p", "", element("strong", "", title), " ", text), repairsOf(repairs));
    const entries = rows => rows.map(row => workOf(row));
    const timerOf = row => [row.due ? dateOf(row.due) : "Not planned yet", [row.method, " ", codeOf(row.arguments)], row.every ?? "–"];
    const eventOf = row => [dateOf(row.time), [row.type, " ", codeOf(row.data)]];
    return [
        report.notices.map(noticeOf),
        partOf("Dead letters", report.deadLetters, entries, "wide"),
        partOf("Pending messages and effects", report.pending, entries, "wide"),
        report.steps ? workflowPart(report) : [],
        partOf("Timers and schedules", report.timers, rows => table(["Due", "Command", "Repeats"], rows.map(timerOf))),
        partOf("Recent events", report.events, rows => table(["Time", "Event"], rows.map(eventOf))),
        statePart(report),
    ].flat();
}

function followAddress() {
    const { ring, key } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
    const isKey = ring !== undefined && key !== undefined;
    byId("overview").hidden = isKey;
    byId("keypage").hidden = !isKey;
    if (isKey) {
        show("keytitle", plainText(`${ring} / ${key}`));
        show("readat", `Read at ${formatTime(Date.now() / 1000)}`);
        showAnswer("key", { ring, key }, keyPageOf);
    }
}

byId("refresh").addEventListener("click", followAddress);

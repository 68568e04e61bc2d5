// A key's page, as KeyReport.cs describes it. It reads only when asked, because a state can be large.

function partOf(title, list, draw, className = "") {
    if (!list) {
        return [];
    }

    const isEmpty = list.items.length + list.gaps.length === 0;
    const heading = element("h2", "", title, isEmpty ? element("small", "", "none") : []);
    return element("section", isEmpty ? "" : className, heading, list.items.length > 0 ? draw(list.items) : [], list.gaps.map(gapOf));
}

function statePart({ state, stateError }, fields) {
    const size = element("small", "", state ? `${formatBytes(state.bytes)} ` : "");
    const cut = state?.shownBytes < state?.bytes ? badge("Warning", `Cut off after ${formatBytes(state.shownBytes)}`) : [];
    const missing = stateError ? gapOf(`Could not be read. ${stateError}`) : note("This key has no state. It never had one, or was forgotten.");
    const split = fields && [
        fields.own ? textBlock(fields.own) : note("The class has no fields of its own."),
        element("details", "", element("summary", "muted", "Fields that Dike generates"), textBlock(fields.generated)),
    ];
    const part = element("section", "wide", element("h2", "", "State", size, cut), split ?? (state ? textBlock(state.json) : missing));
    return Object.assign(part, { id: "state" });
}

function keyPageOf({ report, fields, actions }) {
    const noticeOf = ({ title, text, repairs }) =>
        element("article", "Critical wide", element("p", "", element("strong", "", title), " ", text), repairsOf(repairs));
    const entries = rows => rows.map(row => workOf(row));
    const timerOf = row => [row.due ? dateOf(row.due) : "Not planned yet", [row.method, " ", codeOf(row.arguments)], row.every ?? "–"];
    const eventOf = row => [dateOf(row.time), [row.type, " ", codeOf(row.data)]];
    return [
        report.notices.map(noticeOf),
        report.steps ? workflowPart(report, actions) : [],
        partOf("Dead letters", report.deadLetters, entries, "wide"),
        partOf("Pending messages and effects", report.pending, entries, "wide"),
        partOf("Timers and schedules", report.timers, rows => table(["Due", "Command", "Repeats"], rows.map(timerOf))),
        partOf("Recent events", report.events, rows => table(["Time", "Event"], rows.map(eventOf))),
        statePart(report, fields),
    ].flat();
}

function readKey() {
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

function followAddress() {
    show("outcome");
    readKey();
}

byId("refresh").addEventListener("click", followAddress);

// Draws outbox entries with their repairs, and the lists that StuckWork.cs describes.

const stuckEveryMs = 5000;

let nextStuckAt = 0;

const gapOf = text => element("p", "Warning toned", text);
const codeOf = text => text ? element("code", "", text) : "";
const dateOf = time => element("time", "", time ? new Date(time).toLocaleString("sv") : "–");

function attemptOf(attempt) {
    if (!attempt) {
        return [];
    }

    const { attempts, maxAttempts, isRunning, nextAt, giveUpAt, heartbeat } = attempt;
    const fact = (label, value) => value ? element("span", "", element("span", "muted", `${label} `), value) : [];
    const count = maxAttempts > 0 ? `${formatCount(attempts)} of ${formatCount(maxAttempts)}` : formatCount(attempts);
    return element(
        "p",
        "attempt",
        fact(isRunning ? "Running attempt" : "Attempts", count),
        fact("Next retry", nextAt && dateOf(nextAt)),
        fact("Gives up", giveUpAt ? dateOf(giveUpAt) : maxAttempts === 0 && "never"),
        fact("Heartbeat", codeOf(heartbeat)));
}

function repairsOf([usual, ...others]) {
    const lineOf = ({ purpose, line }) => element("p", "repair", element("span", "muted", purpose), codeOf(line));
    const rest = element("details", "", element("summary", "muted", "Other ways"), others.map(lineOf));
    rest.dataset.line = usual?.line;
    return [usual ? lineOf(usual) : [], others.length > 0 ? rest : []].flat();
}

function subjectOf({ kind, method, ring, key, peerRing, peerKey }) {
    const name = element("strong", "", method);
    const own = [ring, " ", keyLink(ring, key)];
    const peer = [peerRing, " ", keyLink(peerRing, peerKey)];
    return {
        Message: ["Message ", name, " from ", ...own, " to ", ...peer],
        Received: ["Message ", name, " from ", ...peer, ", received by ", ...own],
        Request: ["Request ", name, " from ", ...own, ", waiting for the reply of ", ...peer],
        Event: ["Event of ", ...own, ", parked by ", name],
    }[kind] ?? [kind, " ", name, " of ", ...own];
}

function workOf(row, subject = subjectOf(row.entry)) {
    const { kind, attempts, lastError, isDeadLetter } = row.entry;
    const scope = isDeadLetter || kind === "Effect" ? "" : " under this leader";
    const tries = attempts > 0 && !row.attempt ? `, attempts ${formatCount(attempts)}${scope}` : "";

    // That is the longest pause of a lane.
    const next = attempts > 0 && !isDeadLetter && kind === "Message" ? ", next retry within 2 s" : "";
    const age = element("small", "", `age ${formatAge(row.ageSeconds)}`, tries, next);
    const error = lastError ? element("p", "Critical toned", lastError) : [];
    return element("div", "work", element("p", "", subject, " ", codeOf(row.arguments), age), error, attemptOf(row.attempt), repairsOf(row.repairs));
}

// The heading and the commands already say what WorkflowFailedException puts around the cause.
function workflowOf({ entry, ...row }) {
    const lastError = entry.lastError.replace(/^.*?The workflow has failed\. | Retry or cancel it, with its client or 'dike workflows'\.$/g, "");
    return workOf({ ...row, entry: { lastError } }, [entry.ring, " ", keyLink(entry.ring, entry.key)]);
}

function stuckOf({ workflows, deadLetters, failing, gaps }) {
    const list = (title, hint, items) => items.length === 0
        ? []
        : [element("h2", "", title, element("small", "", `${items.length} shown; ${hint}`)), element("div", "scroll", items)];
    return [
        ...list("Failed workflows", "fix the cause, then run the command", workflows.map(workflowOf)),
        ...list("Dead letters", "fix the cause, then run the command", deadLetters.map(row => workOf(row))),
        ...list("Failing messages and effects", "Dike keeps retrying these", failing.map(row => workOf(row))),
        ...gaps.map(gapOf),
    ];
}

function drawStuck(content) {
    const opened = new Set([...byId("stuck").querySelectorAll("[open]")].map(one => one.dataset.line));
    content.flatMap(part => [...part.querySelectorAll("details")]).forEach(one => one.toggleAttribute("open", opened.has(one.dataset.line)));
    byId("stuck").hidden = content.length === 0;

    // A new reading must not put another entry's command under the operator's selection.
    const selected = String(getSelection());
    show("stuck", content);
    if (String(getSelection()) !== selected) {
        getSelection().removeAllRanges();
    }
}

// The lists cost a request to every partition, so they are read only while the status shows a reason.
async function refreshStuck({ groups }, { rings, hidden }) {
    const isUnknown = groups.some(group => group.group !== 0 && group.state !== "Available");
    if (!rings.some(({ outbox }) => outbox.deadLetters > 0 || outbox.isFailing || isUnknown)) {
        drawStuck([]);
    } else if (hidden) {
        drawStuck([note("Failed workflows, dead letters and failing work are hidden with the keys. See 'dike outbox list'.")]);
    } else if (performance.now() >= nextStuckAt) {
        nextStuckAt = Infinity;
        const content = await request("/status/stuck").then(({ stuck }) => stuckOf(stuck)).catch(error => [gapOf(error.message)]);
        nextStuckAt = performance.now() + stuckEveryMs;
        drawStuck(content);
    }
}

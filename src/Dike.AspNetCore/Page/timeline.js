// Draws the timeline of a workflow's instance, from the steps and values of a KeyReport.

const outcomeTones = { Succeeded: "Good", Completed: "Good", Pending: "Info", Running: "Info", Failed: "Critical", TimedOut: "Warning" };

const wordsOf = name => name.replace(/\B[A-Z]/g, letter => ` ${letter.toLowerCase()}`);
const outcomeBadge = name => badge(outcomeTones[name] ?? "", wordsOf(name));
const valueOf = (label, json) => json ? element("p", "", element("span", "muted", `${label} `), codeOf(json)) : [];

function momentOf(time, tone, title, ...details) {
    const item = element("li", tone, dateOf(time), element("div", "", element("p", "", title), ...details));
    return { time: time ? Date.parse(time) : Infinity, item };
}

function stepOf({ number, step, value, code, attempt }) {
    const seconds = (Date.parse(step.endedAt) - Date.parse(step.startedAt)) / 1000;
    const took = seconds > 0 ? element("small", "", `took ${formatAge(seconds)}`) : "";
    const until = step.dueAt && !step.endedAt ? element("small", "", "until ", dateOf(step.dueAt)) : "";
    const error = step.error ?? attempt?.error;
    const tone = attempt?.error ? "Warning" : outcomeTones[step.outcome] ?? "";
    return momentOf(
        step.startedAt ?? step.endedAt,
        tone,
        [element("strong", "", `${number}. ${step.name}`), " ", outcomeBadge(step.outcome), took, until],
        valueOf("Result", value),
        valueOf("Code", code),
        error ? element("p", "Critical toned", error) : [],
        attemptOf(attempt));
}

function signalOf({ time, name, value, isUnread }) {
    const title = [element("strong", "", `Received ${name}`), " ", isUnread ? badge("Warning", "Unread") : ""];
    return momentOf(time, "signal", title, valueOf("Value", value));
}

function timelineOf({ workflow, steps, values }) {
    const isOver = ["Completed", "Cancelled", "Failed"].includes(workflow?.phase);
    const start = workflow?.startedAt ? momentOf(workflow.startedAt, "", element("strong", "", "Started"), valueOf("Input", values?.input)) : [];

    // The sort is stable, and a signal comes before the steps that it has started at the same time.
    const moments = [start, (values?.signals.items ?? []).map(signalOf), steps.items.map(stepOf)].flat().sort((a, b) => a.time - b.time || 0);
    if (isOver) {
        const error = workflow.error && workflow.phase !== "Failed" ? element("p", "Warning toned", workflow.error) : [];
        const title = element("strong", "", workflow.phase);
        moments.push(momentOf(workflow.changedAt, outcomeTones[workflow.phase] ?? "", title, valueOf("Result", values?.result), error));
    }

    return element("ol", "timeline", moments.map(({ item }) => item));
}

function workflowPart(report, actions) {
    const { workflow, steps, values } = report;
    const facts = [
        workflow?.waitsFor.length > 0 && `waits for ${[...new Set(workflow.waitsFor)].join(", ")}`,
        workflow?.isCancelRequested && "cancel requested",
        workflow?.progress && `progress: ${workflow.progress}`,
    ];
    const title = ["Workflow ", workflow ? outcomeBadge(workflow.phase) : "", element("small", "", facts.filter(Boolean).join("; "))];
    const gaps = [...steps.gaps, ...values?.signals.gaps ?? []];
    if (workflow && !values) {
        gaps.push("The results of the steps are not shown, because the state is over 1 MiB or cannot be read.");
    }

    const hasEnded = ["Completed", "Cancelled"].includes(workflow?.phase);
    const dropped = hasEnded ? note("An instance that has ended keeps only its own result, and not those of its steps.") : [];
    const part = element("section", "wide", element("h2", "", title), actionsOf(report, actions), timelineOf(report), dropped, gaps.map(gapOf));
    return Object.assign(part, { id: "workflow" });
}

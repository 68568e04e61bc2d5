// Lists the instances of a ring by their status. It reads when the overview opens, and then only when asked.

const phases = ["Running", "Failed", "Completed", "Cancelled", "NotStarted"];

let listedPhase = "Running";
let listedRing = null;

function drawPhases(counts) {
    const tabs = phases.map(phase => {
        const count = counts ? element("strong", counts[phase] > 0 && phase === "Failed" ? "Critical toned" : "", formatCount(counts[phase])) : "";
        const tab = buttonOf(`phase${phase}`, [wordsOf(phase), " ", count], () => {
            listedPhase = phase;
            listWorkflows();
        });
        return Object.assign(tab, { ariaPressed: String(phase === listedPhase) });
    });
    byId("phases").replaceChildren(...tabs);
}

function instanceOf(ring, { key, status }) {
    const facts = [
        status.isCancelRequested && status.phase !== "Cancelled" && "cancel requested",
        status.waitsFor.length > 0 && `waits for ${[...new Set(status.waitsFor)].join(", ")}`,
        status.progress && `progress: ${status.progress}`,
    ];
    const error = status.error ? element("p", "Critical toned", status.error) : [];
    return element("div", "instance", keyLink(ring, key), dateOf(status.changedAt), element("div", "", facts.filter(Boolean).join("; "), error));
}

function listWorkflows(cursor = null) {
    const ring = listedRing = byId("workflowring").value;
    const phase = listedPhase;
    if (!cursor) {
        drawPhases(null);
    }

    showAnswer("workflows", { ring, phase, cursor }, ({ workflows }) => {
        if (workflows.counts && ring === listedRing) {
            drawPhases(workflows.counts);
        }

        const next = workflows.cursor ? [buttonOf("moreworkflows", "Next page", () => listWorkflows(workflows.cursor))] : [];
        return workflows.rows.length > 0 ? [...workflows.rows.map(row => instanceOf(ring, row)), ...next] : note("No instance has this status.");
    });
}

function drawWorkflows({ rings, hidden }) {
    // A poll without an answer must not take the list away.
    if (rings.length === 0) {
        return;
    }

    const names = hidden ? [] : rings.filter(ring => ring.hasWorkflow).map(ring => ring.name);
    byId("workflowlist").hidden = names.length === 0;
    drawChoices("workflowring", names.map(name => [name, name]));
    if (names.length > 0 && listedRing !== byId("workflowring").value) {
        listWorkflows();
    }
}

byId("workflowring").addEventListener("change", () => listWorkflows());

// An operator who comes back from an instance may have changed it.
addEventListener("hashchange", () => listedRing = null);

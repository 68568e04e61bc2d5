// Polls the status that DashboardStatus.cs describes, and draws it.

const shownMoves = 5;

let latest = null;

function drawHealth(tone, text) {
    byId("health").className = `badge ${tone}`;
    show("health", text);
    document.title = `Dike: ${text}`;
}

function drawSummary({ nodes, groups, backup }, sample) {
    const tile = (label, value, tone = "") => element("div", tone, element("dt", "", label), element("dd", "", value));
    const share = (label, all, isGood, tone) => all.length === 0
        ? tile(label, "–")
        : tile(label, `${formatCount(all.filter(isGood).length)} of ${formatCount(all.length)}`, all.every(isGood) ? "" : tone);
    show(
        "summary",
        share("Nodes up", nodes, node => !node.error, "Warning"),
        share("Partitions available", groups.filter(group => group.group !== 0), group => group.state === "Available", "Critical"),
        tile("Log entries per second", formatRate(sample.entries)),
        tile("Call latency, p99", formatDuration(sample.callP99)),
        backup ? tile("Age of last backup", backup.ageSeconds === undefined ? "None" : formatAge(backup.ageSeconds)) : [],
        tile("Moves left", nodes.length === 0 ? "–" : formatCount(groups.filter(group => group.move).length)));
}

function problemOf({ severity, title, advice, cases, more }) {
    const items = more > 0 ? [...cases, `and ${formatCount(more)} more`] : cases;
    return element(
        "article",
        severity,
        element("p", "", element("strong", "", title), " ", advice),
        element("ul", "", items.map(item => element("li", "", item))));
}

function nodeBadge(node) {
    if (node.error) {
        return node.state === "Drained" ? badge("", "Drained, stopped") : badge("Critical", "Down");
    }

    if (node.shortage) {
        return badge("Critical", node.shortage.includes("is damaged") ? "Store damaged" : "Disk full");
    }

    return node.state === "Active" ? badge("Good", "Up") : badge("Info", node.state);
}

function drawNodes({ nodes, groups }, heaps) {
    const byNode = Map.groupBy(groups.filter(group => group.group !== 0).flatMap(group => group.replicas), replica => replica.node);
    const rows = nodes.map(node => {
        const replicas = byNode.get(node.name) ?? [];
        const leaders = replicas.filter(replica => replica.state === "Leader").length;
        const lag = replicas.reduce((most, replica) => Math.max(most, replica.lag ?? 0), 0);
        const counts = node.error ? [replicas.length, null, null] : [replicas.length, leaders, lag];
        return [node.name, nodeBadge(node), node.address, node.zone || "–", ...counts.map(formatCount), formatBytes(heaps[node.name] || null)];
    });
    show("nodes", table(["Node", "State", "Address", "Zone", "Replicas", "Leaders", "Max lag", "Heap"], rows));
}

function drawMoves({ groups, waitsFor }) {
    const moving = groups.filter(group => group.move).sort((a, b) => b.move.isRunning - a.move.isRunning);
    const running = moving.filter(group => group.move.isRunning).length;
    const rows = moving.slice(0, Math.max(shownMoves, running)).map(({ name, move }) =>
        [name, move.from.join(", ") || "–", move.to.join(", ") || "–", move.isRunning ? badge("Info", "Moving") : badge("", "Waiting")]);
    show(
        "moves",
        rows.length > 0 ? table(["Partition", "From", "To", "State"], rows) : note("No moves to show."),
        moving.length > rows.length ? note(`${formatCount(moving.length - rows.length)} more waiting.`) : [],
        waitsFor && running === 0 ? note(`Not balanced: ${waitsFor}.`) : []);
}

function draw({ cluster, application, problems, history }) {
    const health = { Critical: ["Critical", "Critical"], Warning: ["Warning", "Degraded"] };
    drawHealth(...health[problems[0]?.severity] ?? ["Good", "Healthy"]);
    show("updated", `Updated ${formatTime(history.at(-1).time)}`);
    if (byId("overview").hidden) {
        return;
    }

    drawSummary(cluster, history.at(-1));
    show("problems", problems.map(problemOf));
    refreshStuck(cluster, application);
    drawThroughput(history);
    drawLatency(history);
    drawApplication(application);
    drawNodes(cluster, application.heaps);
    drawMoves(cluster);
    drawMap(cluster);
}

async function poll() {
    try {
        const status = await request("/status");
        if (!byId("pause").checked) {
            latest = status;
            draw(status);
            document.querySelector("main").classList.remove("stale");
        }
    } catch (error) {
        drawHealth("Critical", error.message);
        document.querySelector("main").classList.add("stale");
    }

    setTimeout(poll, 1000);
}

const redrawMap = () => latest && !byId("overview").hidden && drawMap(latest.cluster);
byId("filter").addEventListener("change", redrawMap);
addEventListener("resize", redrawMap);
addEventListener("hashchange", () => {
    followAddress();
    if (latest) {
        draw(latest);
    }
});
followAddress();
poll();

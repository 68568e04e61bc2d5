// The map has a row for each node and a column for each partition. A ring that is wider than the page wraps into bands.

const groupBadges = {
    Available: ["Good", "Available"],
    NoLeader: ["Critical", "No leader"],
    NoQuorum: ["Critical", "No quorum"],
    Deploying: ["Critical", "Waits for deploy"],
};

let shownGroups = [];
let selectedGroup = null;

function needsAttention(group) {
    const isWell = replica => !replica.isBehind && ["Leader", "Follower"].includes(replica.state);
    return group.state !== "Available" || group.move || !group.replicas.every(isWell);
}

function drawMap(cluster) {
    const isFiltered = byId("filter").checked;
    const names = cluster.nodes.map(node => node.name);
    const rings = [...Map.groupBy(cluster.groups.filter(group => !isFiltered || needsAttention(group)), group => group.ring).values()];
    shownGroups = rings.flat();
    show("map", rings.length > 0 ? rings.map(groups => ringOf(groups, names)) : note("No partitions to show."));
    drawDetail();
}

function ringOf(groups, names) {
    const namesWidth = Math.min(180, 14 + 7 * Math.max(...names.map(name => name.length)));
    const room = byId("map").clientWidth - namesWidth;
    const width = Math.max(8, Math.min(28, Math.floor(room / groups.length)));
    const labelEvery = Math.ceil((width < 20 ? 40 : 20) / width);
    const perBand = width * groups.length <= room ? groups.length : Math.max(10, Math.floor(room / width / 10) * 10);

    const ring = element("div", "", element("h3", "", groups[0].group === 0 ? "Directory" : groups[0].ring));
    ring.style.setProperty("--rows", names.length);
    ring.style.setProperty("--names", `${namesWidth}px`);
    ring.style.setProperty("--width", `${width}px`);
    ring.style.setProperty("--height", width < 14 ? "11px" : "17px");
    for (let first = 0; first < groups.length; first += perBand) {
        const labels = element("div", "names", ["", ...names].map(name => element("span", "", name)));
        const columns = groups.slice(first, first + perBand).map((group, index) => columnOf(group, names, index % labelEvery === 0));
        ring.append(element("div", "band", labels, columns));
    }

    return ring;
}

function columnOf(group, names, hasLabel) {
    const column = element("div", `column ${group.state}`, hasLabel ? group.partition : []);
    column.id = `group-${group.group}`;
    column.dataset.group = group.group;
    column.classList.toggle("selected", group.group === selectedGroup);
    for (const replica of group.replicas.filter(one => names.includes(one.node))) {
        const cell = element("i", `cell ${replica.state}${replica.isBehind ? " behind" : ""}`);
        cell.style.gridRow = names.indexOf(replica.node) + 2;
        column.append(cell);
    }

    return column;
}

function drawDetail() {
    const detail = byId("detail");
    const group = shownGroups.find(one => one.group === selectedGroup);
    detail.hidden = !group;
    if (!group) {
        return;
    }

    show(
        "detail",
        element("h3", "", group.name, " ", badge(...groupBadges[group.state])),
        note(`Group ${group.group}, last decided slot ${formatCount(group.decided)}`),
        table(["Node", "Replica", "Lag"], group.replicas.map(replica => [replica.node, replica.state, formatCount(replica.lag)])),
        group.replicas.filter(replica => replica.problem).map(replica => note(`${replica.node}: ${replica.problem}`)));
    const column = byId(`group-${group.group}`).getBoundingClientRect();
    const fitsRight = column.right + detail.offsetWidth + 24 < innerWidth;
    detail.style.left = `${fitsRight ? column.right + 8 : Math.max(0, column.left - detail.offsetWidth - 8)}px`;
    detail.style.top = `${Math.max(0, Math.min(column.top, innerHeight - detail.offsetHeight - 8))}px`;
}

function selectGroup(number) {
    byId(`group-${selectedGroup}`)?.classList.remove("selected");
    selectedGroup = number;
    byId(`group-${selectedGroup}`)?.classList.add("selected");
    drawDetail();
}

byId("map").addEventListener("mousemove", event => selectGroup(Number(event.target.closest(".column")?.dataset.group)));
byId("map").addEventListener("mouseleave", () => selectGroup(null));
byId("map").addEventListener("blur", () => selectGroup(null));
byId("map").addEventListener("keydown", event => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const next = step && shownGroups[shownGroups.findIndex(group => group.group === selectedGroup) + step];
    if (next) {
        event.preventDefault();
        byId(`group-${next.group}`).scrollIntoView({ block: "nearest" });
        selectGroup(next.group);
    }
});

// Lists keys and shows a state. It reads only when asked, because a state can be large.

const newestRequests = new Map();

async function showAnswer(id, parameters, draw) {
    const asked = request(`/status/${id}`, parameters);
    newestRequests.set(id, asked);
    show(id, note("Reading…"));
    const content = await asked.then(draw, error => element("p", "Critical toned", error.message));
    if (newestRequests.get(id) === asked) {
        byId(id).replaceChildren(...[content].flat());
    }
}

function keyLink(ring, key) {
    const link = element("button", "key", key);
    Object.assign(link.dataset, { ring, key });
    return link;
}

function listKeys(ring, prefix, after = "") {
    showAnswer("keys", { ring, prefix, after }, ({ keys, hasMore }) => {
        const next = element("button", "next", "Next page");
        next.addEventListener("click", () => listKeys(ring, prefix, keys.at(-1)));
        return keys.length === 0 ? note("No keys.") : [...keys.map(key => keyLink(ring, key)), ...hasMore ? [next] : []];
    });
}

async function showState(ring, key) {
    await showAnswer("state", { ring, key }, ({ state }) => {
        const title = (...details) => element("h3", "", ring, " / ", keyLink(ring, key), details);
        if (!state) {
            return [title(), note("This key has no state.")];
        }

        const size = element("small", "", `${formatBytes(state.bytes)}, read at ${formatTime(Date.now() / 1000)} `);
        const cut = state.shownBytes < state.bytes ? badge("Warning", `Cut off after ${formatBytes(state.shownBytes)}`) : "";
        return [title(size, cut), textBlock(state.json)];
    });
    byId("browser").scrollIntoView({ block: "nearest" });
}

function drawBrowser({ rings, hidden }) {
    const chosen = byId("ring").value;
    show("ring", rings.map(ring => new Option(plainText(ring.name), ring.name)));
    if (byId("ring").value !== chosen && rings.some(ring => ring.name === chosen)) {
        byId("ring").value = chosen;
    }

    show("hidden", hidden ? note(hidden) : []);
    byId("search").hidden = Boolean(hidden);
}

byId("search").addEventListener("submit", event => {
    event.preventDefault();
    listKeys(byId("ring").value, byId("prefix").value);
});
byId("open").addEventListener("click", () => showState(byId("ring").value, byId("prefix").value));
addEventListener("click", ({ target }) => target.matches(".key") && showState(target.dataset.ring, target.dataset.key));

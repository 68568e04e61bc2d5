// Finds keys by prefix or by index. It reads only when asked.

let knownRings = [];
let drawnIndex = null;
const newestRequests = new Map();

async function showAnswer(id, parameters, draw) {
    const asked = request(`/status/${id}`, parameters);
    newestRequests.set(id, asked);
    show(id, note("Reading…"));
    const content = await asked.then(draw, error => element("p", "Critical toned wide", error.message));
    if (newestRequests.get(id) === asked) {
        byId(id).replaceChildren(...[content].flat());
    }
}

// In the fragment, the address works under any route.
const addressOf = (ring, key) => "#" + new URLSearchParams({ ring, key });
const keyLink = (ring, key) => Object.assign(element("a", "key", key), { href: addressOf(ring, key) });

function listKeys(search) {
    showAnswer("keys", search, ({ keys, hasMore, cursor }) => {
        const next = element("button", "next", "Next page");
        next.addEventListener("click", () => listKeys({ ...search, after: keys.at(-1), cursor }));
        return keys.length === 0 && !hasMore ? note("No keys.") : [...keys.map(key => keyLink(search.ring, key)), ...hasMore ? [next] : []];
    });
}

function lookUp(ring, index) {
    const form = new FormData(byId("search"));
    const values = form.getAll("equal");
    const equal = values.slice(0, values.findLastIndex(Boolean) + 1);
    if (equal.includes("")) {
        newestRequests.delete("keys");
        show("keys", element("p", "Critical toned wide", "Fill in the index's members from the left, without a gap."));
        return;
    }

    listKeys({ ring, index, equal, from: form.get("from") || null, before: form.get("before") || null, descending: form.get("descending") });
}

function drawChoices(id, options) {
    const chosen = byId(id).value;
    show(id, options.map(([text, value]) => new Option(plainText(text), value)));
    if (byId(id).value !== chosen && options.some(([, value]) => value === chosen)) {
        byId(id).value = chosen;
    }
}

function fieldsOf({ members }) {
    const field = (label, name, input) => element("label", "", label, Object.assign(input, { name, autocomplete: "off" }));
    const text = placeholder => Object.assign(element("input", ""), { placeholder, size: 10 });
    const choice = values => element("select", "", new Option("any", ""), values.map(value => new Option(value.split("=")[0])));
    return [
        ...members.map(({ path, values }) => field(path, "equal", values ? choice(values) : text("any"))),
        field([element("span", "ranged"), " from"], "from", text("")),
        field("before", "before", text("")),
        field("Descending", "descending", Object.assign(element("input", ""), { type: "checkbox" })),
    ];
}

function drawIndexes() {
    const indexes = knownRings.find(ring => ring.name === byId("ring").value)?.indexes ?? [];
    drawChoices("index", [["By key", ""], ...indexes.map(({ name }) => [`Index ${name}`, name])]);
    const index = indexes.find(({ name }) => name === byId("index").value);
    byId("index").hidden = indexes.length === 0;
    byId("prefix").hidden = Boolean(index);
    byId("open").hidden = Boolean(index);
    if (drawnIndex !== JSON.stringify(index)) {
        drawnIndex = JSON.stringify(index);
        byId("members").replaceChildren(...index ? fieldsOf(index) : []);
    }

    // A range applies to the first member that has no value.
    const ranged = index?.members[new FormData(byId("search")).getAll("equal").indexOf("")];
    byId("members").querySelector(".ranged")?.replaceChildren(plainText(ranged?.path ?? ""));
    byId("members").querySelectorAll("[name=from], [name=before]").forEach(input => input.toggleAttribute("disabled", !ranged));
}

function drawBrowser({ rings, hidden }) {
    // A poll without an answer must not clear what the operator has typed.
    knownRings = rings.length > 0 ? rings : knownRings;
    drawChoices("ring", knownRings.map(({ name }) => [name, name]));
    drawIndexes();
    show("hidden", hidden ? note(hidden) : []);
    byId("search").hidden = Boolean(hidden);
}

byId("search").addEventListener("input", drawIndexes);
byId("search").addEventListener("submit", event => {
    event.preventDefault();
    if (byId("index").value) {
        lookUp(byId("ring").value, byId("index").value);
    } else {
        listKeys({ ring: byId("ring").value, prefix: byId("prefix").value });
    }
});
byId("open").addEventListener("click", () => location.assign(addressOf(byId("ring").value, byId("prefix").value)));

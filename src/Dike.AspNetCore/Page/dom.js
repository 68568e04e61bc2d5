// Elements and number formats. The scripts of this folder are served as one module, in the order that DashboardPage.cs gives.

const byId = id => document.getElementById(id);

// Names and messages come from users. They become text nodes, and characters that could hide or reorder text are spelled out.
function plainText(value) {
    return String(value).replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, found => "\\u" + found.charCodeAt(0).toString(16).padStart(4, "0"));
}

function element(tag, className, ...children) {
    const made = document.createElement(tag);
    made.className = className;
    made.append(...children.flat().map(child => child instanceof Node ? child : plainText(child)));
    return made;
}

// Leaves unchanged content alone, so that selected text survives a poll.
function show(id, ...children) {
    const current = byId(id);
    const next = current.cloneNode(false);
    next.append(...children.flat());
    if (!next.isEqualNode(current)) {
        current.replaceChildren(...next.childNodes);
    }
}

function table(headings, rows) {
    const row = (tag, cells) => element("tr", "", cells.map(cell => element(tag, "", cell)));
    return element("table", "list", element("thead", "", row("th", headings)), element("tbody", "", rows.map(cells => row("td", cells))));
}

const badge = (tone, text) => element("span", `badge ${tone}`, text);
const note = text => element("p", "muted", text);

const exact = new Intl.NumberFormat("en");
const rounded = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const formatCount = value => value == null ? "–" : exact.format(value);
const formatRate = value => value == null ? "–" : rounded.format(value);

function formatDuration(seconds) {
    if (seconds == null) {
        return "–";
    }

    return seconds < 1 ? `${rounded.format(seconds * 1000)} ms` : `${rounded.format(seconds)} s`;
}

const formatTime = seconds => new Date(seconds * 1000).toLocaleTimeString("en-GB");

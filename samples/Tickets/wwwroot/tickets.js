const $ = id => document.getElementById(id);
const query = new URLSearchParams(location.search);
const show = $("show").textContent = query.get("show") || "Hamlet";
const buyer = $("buyer").textContent = query.get("buyer") || (sessionStorage.buyer ??= `guest-${Math.floor(Math.random() * 10000)}`);
const api = `shows/${encodeURIComponent(show)}`;

const make = (name, textContent, more) => Object.assign(document.createElement(name), { textContent }, more);
const tag = status => make("span", status, { className: `tag ${status}` });
const seatName = seat => "ABCDEF"[Math.floor(seat / 10)] + (seat % 10 + 1);
const money = cents => `$${(cents / 100).toFixed(2)}`;

function fill(table, rows) {
  $(table).replaceChildren();
  for (const cells of rows) {
    const row = $(table).insertRow();
    cells.forEach(cell => row.insertCell().append(cell));
  }
}

async function send(path, method) {
  const response = await fetch(path, { method }).catch(() => null);
  const problem = response?.ok ? { detail: "" } : await response?.json().catch(() => null);
  $("error").textContent = problem?.detail ?? "This node gave no answer, so the outcome is unknown.";
  return response?.ok ? response : null;
}

// Commands draw nothing. Their results arrive through the watches, as they do for every other visitor.
const post = path => send(`${api}/buyers/${encodeURIComponent(buyer)}/${path}`, "POST");

const showLink = state => Object.assign($("link"), { textContent: state, className: `tag ${state}` });

function drawSeats(seats) {
  showLink("Live");
  seats.forEach((order, seat) => {
    const button = $("seats").children[seat] ?? $("seats").appendChild(make("button", seatName(seat), { onclick: () => post(`hold/${seat}`) }));
    Object.assign(button, { className: order?.status ?? "Free", title: order?.status ?? "Free", disabled: order !== null });
    button.classList.toggle("mine", order?.buyer === buyer);
  });
  fill("mine", seats.filter(order => order?.buyer === buyer).map(({ id, seat, status, cents, heldUntil }) => [
    seatName(seat),
    tag(status),
    status === "Paid" ? "" : `until ${new Date(heldUntil).toLocaleTimeString()}`,
    status === "Paid"
      ? make("button", "Refund", { onclick: () => post(`cancel/${id}`) })
      : make("button", `Pay ${money(cents)}`, { onclick: () => post(`pay/${id}?card=${$("card").value}`), disabled: status !== "Held" }),
  ]));
}

function drawOrders(page, from) {
  fill("orders", page.orders.map(order => [`#${order.id}`, seatName(order.seat), order.buyer, tag(order.status)]));
  Object.assign($("older"), { disabled: !page.next, onclick: () => watch(page.next) });
  Object.assign($("newest"), { disabled: !from, onclick: () => watch() });
}

// All tabs share six HTTP/1.1 connections to a host, so a page has one stream, and none while it is hidden.
let stream, retry;
function watch(from) {
  stream?.close();
  clearTimeout(retry);
  document.onvisibilitychange = () => watch(from);
  if (document.hidden) return showLink("Paused");

  stream = new EventSource(`${api}/live${from ? `?from=${from}` : ""}`);
  stream.addEventListener("seats", event => drawSeats(JSON.parse(event.data)));
  stream.addEventListener("orders", event => drawOrders(JSON.parse(event.data), from));
  stream.onerror = () => {
    showLink("Offline");
    // The browser reconnects by itself, but not after an error status, such as a proxy's 502.
    if (stream.readyState === EventSource.CLOSED) retry = setTimeout(watch, 1000, from);
  };
}

$("report").onclick = async () => {
  const lines = await (await send("sales"))?.json() ?? [];
  fill("sales", lines.map(line => [tag(line.status), line.orders, money(line.cents)]));
};

watch();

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

// The browser reconnects by itself, and a watch starts with the current value.
const watch = (path, draw) => Object.assign(new EventSource(`${api}/${path}`), { onmessage: event => draw(JSON.parse(event.data)) });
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

let orders;
function watchOrders(from) {
  orders?.close();
  orders = watch(from ? `orders?from=${from}` : "orders", page => {
    fill("orders", page.orders.map(order => [`#${order.id}`, seatName(order.seat), order.buyer, tag(order.status)]));
    Object.assign($("older"), { disabled: !page.next, onclick: () => watchOrders(page.next) });
    Object.assign($("newest"), { disabled: !from, onclick: () => watchOrders() });
  });
}

$("report").onclick = async () => {
  const lines = await (await send("sales"))?.json() ?? [];
  fill("sales", lines.map(line => [tag(line.status), line.orders, money(line.cents)]));
};

watch("seats", drawSeats).onerror = () => showLink("Offline");
watchOrders();

const $ = id => document.getElementById(id);
const money = cents => (cents / 100).toLocaleString("en-US", { style: "currency", currency: "USD" });
const describe = order => [`${order.count} × ${order.product}`, order.status, order.note];
const urlOf = order => `my/orders/${encodeURIComponent(order)}`;
let tenant, followed, stream, retry, nextCursor;

async function call(url, body, method = body === undefined ? "GET" : "POST") {
  const response = await fetch(url, { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
  const answer = await response.json().catch(() => null);
  if (response.status === 401 && tenant) location.reload();
  if (!response.ok) throw new Error(answer?.errors?.Email ?? answer?.detail ?? response.statusText);
  return answer;
}

function button(text, onclick) {
  return Object.assign(document.createElement("button"), { textContent: text, onclick });
}

function fill(id, rows) {
  $(id).replaceChildren();
  for (const cells of rows) {
    const row = $(id).insertRow();
    cells.forEach(cell => row.insertCell().append(cell));
  }
}

async function listOrders(cursor = "") {
  const query = new URLSearchParams({ status: $("status").value, descending: true, limit: 5, cursor });
  const page = await call(`my/orders/by-tenant?${query}`);
  nextCursor = page.nextCursor;
  $("older").disabled = !nextCursor;
  fill("orders", page.items.map(({ key, value }) => [...describe(value), button("Follow", () => follow(key))]));
}

async function listAll() {
  await listOrders();
  const products = await call("products");
  fill("products", products.items.map(({ key, value }) =>
    [value.name, money(value.cents), `${value.inStock} in stock`, button("Order", () => place(key))]));
  const waiting = await call("staff/orders/by-status?status=AwaitingApproval&limit=5").catch(() => ({ items: [] }));
  fill("approvals", waiting.items.map(({ key, value }) =>
    [...describe(value), button("Approve", () => decide(key, true)), button("Refuse", () => decide(key, false))]));
}

async function place(product) {
  const order = `${Date.now()}`;
  await call(`${urlOf(order)}/place`, { product, count: $("count").valueAsNumber });
  follow(order);
}

async function decide(order, isGranted) {
  await call(`staff/orders/${encodeURIComponent(order)}/signal-approval`, { signal: { isGranted } });
  if (order.startsWith(`${tenant}:`)) follow(order.slice(tenant.length + 1));
  await listAll();
}

// Tabs share six connections to a host, so a hidden tab closes its stream.
function follow(order) {
  followed = order;
  stream?.close();
  clearTimeout(retry);
  if (!order || document.hidden) return;
  stream = new EventSource(`${urlOf(order)}/read`);
  stream.onmessage = event => {
    fill("live", [[`${tenant}:${order}`, ...describe(JSON.parse(event.data)), button("Cancel", () => call(`${urlOf(order)}/cancel`, {}))]]);
    listAll();
  };
  stream.onerror = () => {
    if (stream.readyState === EventSource.CLOSED) retry = setTimeout(follow, 1000, order);
  };
}

async function open() {
  const account = await call("account").catch(() => null);
  const profile = account && await call("my/profile/read").catch(() => null);
  $("guest").hidden = !!profile;
  $("member").hidden = !profile;
  if (!profile) return;
  tenant = account.tenant;
  $("profile").textContent = `${profile.email} owes ${money(profile.owedCents)}${profile.isSuspended ? ", and is suspended" : ""}.`;
  await listAll();
}

const say = text => $("message").textContent = text;
onunhandledrejection = event => {
  event.preventDefault();
  say(event.reason.message);
};
document.onclick = () => say("");
document.onvisibilitychange = () => follow(followed);
$("sign-up").onclick = () => call("account/sign-up", { email: $("email").value }).then(open);
$("mail-code").onclick = () => call("account/mail-code", { email: $("email").value }).then(() => say("The demo prints mail in its terminal."));
$("sign-in").onclick = () => call("account/sign-in", $("code").value.trim()).then(open).then(() => say(tenant ? "" : "Wrong or expired code."));
$("erase").onclick = () => call("account", undefined, "DELETE").then(() => location.reload());
$("status").onchange = () => listOrders();
$("older").onclick = () => listOrders(nextCursor);
open();

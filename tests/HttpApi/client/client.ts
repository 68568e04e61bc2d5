import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import createClient, { type Client } from "openapi-fetch";
import type { components, paths } from "./api.js";

type Cluster = { urls: string[]; kill(node: number): Promise<void>; start(node: number): Promise<void> };
type PurseEvent = paths["/purses/{key}/events"]["get"]["responses"][200]["content"]["text/event-stream"];

const params = { path: { key: "shop/100%2F 日本" } };
const first = 2n ** 53n + 1n;
let retries = 0;

/** Tries one node after another with the same idempotency key, so the money is added once. */
async function deposit(nodes: Client<paths>[], start: number, cents: bigint): Promise<bigint> {
  const request = { params: { ...params, header: { "Idempotency-Key": crypto.randomUUID() } }, body: { cents: `${cents}` } };
  for (let node = start; ; node++, retries++) {
    const answer = await nodes[node % nodes.length].POST("/purses/{key}/deposit", request).catch(() => null);
    if (answer?.data !== undefined) return BigInt(answer.data);
    if (answer && !answer.response.headers.has("Retry-After")) throw new Error(JSON.stringify(answer.error));
    await setTimeout(50);
  }
}

async function checkTypes(api: Client<paths>) {
  const rejected = await api.POST("/purses/{key}/deposit", { params, body: { cents: "0" } });
  const outcome: components["schemas"]["DikeProblem"]["outcome"] | undefined = rejected.error?.outcome;
  assert.deepEqual([outcome, rejected.error?.rejectionCode], ["Refused", "not-positive"]);

  // @ts-expect-error The types refuse what the server refuses.
  const invalid = await api.POST("/purses/{key}/echo-back", { params, body: { value: { lines: [{ name: null, price: "1" }] } } });
  assert.equal(invalid.error?.place, "value.lines[0].name");

  const amount = "0.1000000000000000000000000001";
  const echo = await api.POST("/purses/{key}/echo-back", { params, body: { value: { payment: { $type: "Cash", amount }, gaps: [null] } } });
  assert.equal(echo.data?.payment?.$type === "Cash" && echo.data.payment.amount, amount);
  const shapes = { named: { row: 1, seat: "A" }, pair: [1, null], pairs: [[{ value: "k" }, "v"]], rights: "Read, Write", big: "7" };
  const shown = (await api.POST("/purses/{key}/echo-back", { params, body: { value: shapes } })).data;
  assert.deepEqual({ ...shown, ...shapes }, shown);
  assert.equal((await api.GET("/purses/{key}/spell", { params: { ...params, query: { numbers: [1, 2], plan: "Free" } } })).data, "3|||Free");
  assert.deepEqual((await api.GET("/purses")).data?.items, [params.path.key]);
  const found = await api.GET("/purses/by-city", { params: { query: { city: "Oslo", "cents.from": `${first}` } } });
  assert.equal(found.data?.items[0].value, `${first}`);
}

/** Shows that Native AOT keeps the attributes. */
async function checkRules(nodes: Client<paths>[]) {
  const jar = (key: string) => ({ path: { tenant: "acme", key } });
  const tip = await nodes[0].POST("/jars/{tenant}/{key}/tip", { params: jar("a"), body: { amount: -500 } });
  assert.deepEqual(tip.error?.errors, { amount: ["The field amount must be between 1 and 100."] });
  const split = await nodes[0].POST("/jars/{tenant}/{key}/split", { params: jar("a"), body: { ways: 3 } });
  assert.equal(split.error?.place, "ways");

  const party = { title: "x", guests: [{ email: "ann" }], gift: { $type: "Voucher" as const, code: "abc" }, price: "10" };
  const plan = await nodes[0].POST("/jars/{tenant}/{key}/plan", { params: jar("a"), body: { party } });
  assert.deepEqual(Object.keys(plan.error?.errors ?? {}).sort(), ["party.gift.code", "party.guests[0].email", "party.price", "party.title"]);

  // An encrypted cursor works on every node.
  for (const key of ["a", "b"]) await nodes[0].POST("/jars/{tenant}/{key}/tip", { params: jar(key), body: { amount: 1 } });
  const path = { tenant: "acme" };
  const cursor = (await nodes[0].GET("/jars/{tenant}", { params: { path, query: { limit: 1 } } })).data!.nextCursor!;
  assert.deepEqual((await nodes[1].GET("/jars/{tenant}", { params: { path, query: { cursor } } })).data?.items, ["b"]);
}

async function firstEvent(api: Client<paths>): Promise<PurseEvent> {
  const { data } = await api.GET("/purses/{key}/events", { params, parseAs: "stream" });
  const reader = data!.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  while (!/^data: .*\n/m.test(text)) text += (await reader.read()).value ?? assert.fail("The stream has ended.");
  await reader.cancel();
  return JSON.parse(/^data: (.*)/m.exec(text)![1]);
}

export async function run(cluster: Cluster) {
  const nodes = cluster.urls.map(baseUrl => createClient<paths>({ baseUrl }));
  await nodes[1].POST("/purses/{key}/open", { params, body: { city: "Oslo" } });
  assert.equal(await deposit(nodes, 0, first), first);
  await checkTypes(nodes[1]);
  await checkRules(nodes);
  await nodes[1].POST("/loans/{key}/start", { params, body: { cents: "500" } });

  // Every node is killed under load, so the leader is too.
  const balances: bigint[] = [];
  for (const node of nodes.keys()) {
    await Promise.all(Array.from({ length: 9 }, async (_, caller) => {
      for (let call = 0; call < 20; call++) {
        balances.push(await deposit(nodes, caller, 1n));
        if (caller === node && call === 5) await cluster.kill(node);
      }
    }));
    await cluster.start(node);
  }

  assert.deepEqual(balances.sort(), balances.map((_, index) => first + BigInt(index + 1)));
  assert.equal((await nodes[2].GET("/purses/{key}/balance", { params })).data, `${balances.at(-1)}`);
  assert.equal((await firstEvent(nodes[0])).data.cents, `${first}`);
  await nodes[2].POST("/loans/{key}/signal-verdict", { params, body: { signal: { isGranted: true } } });
  const loan = (await nodes[0].GET("/loans/{key}/result", { params })).data;
  assert.deepEqual([loan?.status.phase, loan?.value], ["Completed", "500"]);
  console.log(`${balances.length} deposits were applied once each, through ${nodes.length} kills and ${retries} retries.`);
}

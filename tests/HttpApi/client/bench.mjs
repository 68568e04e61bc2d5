// Usage: node bench.mjs APP [ROUNDS] [SECONDS] [NODES]. Measures MapDike against hand-written routes of the same process, with 64 callers.
// One node, the default, is the harder case: no replication hides the cost of a route.
import { connect } from "node:net";
import { startCluster } from "./cluster.mjs";

const [app, rounds = 9, seconds = 2, nodes = 1] = process.argv.slice(2);
const url = new URL((await startCluster(app, Number(nodes))).urls[0]);
const keys = Array.from({ length: 64 }, (_, index) => `key-${index}`);
const median = values => values.toSorted((left, right) => left - right)[values.length >> 1];
const loads = {
  command: path => `POST ${path}/deposit HTTP/1.1\r\nHost: bench\r\nContent-Type: application/json\r\nContent-Length: 11\r\n\r\n{"cents":1}`,
  query: path => `GET ${path}/balance HTTP/1.1\r\nHost: bench\r\n\r\n`,
};

// Plain sockets, because fetch would cost more than the server does.
async function rate(requestOf, prefix) {
  const start = performance.now();
  let calls = 0;
  await Promise.all(keys.map(key => new Promise(resolve => {
    const request = Buffer.from(requestOf(`${prefix}/${key}`));
    const socket = connect(url.port, url.hostname).setNoDelay().setEncoding("latin1").on("close", resolve);
    let answer = "";
    socket.on("data", part => {
      answer += part;
      if (!answer.startsWith("HTTP/1.1 200")) throw new Error(answer);
      if (!answer.endsWith('"') && !answer.endsWith("\r\n0\r\n\r\n")) return;
      answer = "";
      calls++;
      if (performance.now() - start < 1000 * seconds) socket.write(request);
      else socket.end();
    }).write(request);
  })));
  return 1000 * calls / (performance.now() - start);
}

await Promise.all(keys.map(key => fetch(`${url}purses/${key}/open`, { method: "POST" })));
for (const [name, requestOf] of Object.entries(loads)) {
  const runs = [];

  // The rounds before the first are for the JIT.
  for (let round = -5; round < rounds; round++) {
    const run = {};
    for (const prefix of round % 2 ? ["purses", "by-hand"] : ["by-hand", "purses"]) run[prefix] = await rate(requestOf, `/${prefix}`);
    if (round >= 0) runs.push(run);
  }

  const ratios = runs.map(run => run.purses / run["by-hand"]);
  const [middle, low, high] = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map(ratio => ratio.toFixed(2));
  console.log(`${name}: ${median(runs.map(run => run["by-hand"])).toFixed(0)} calls/s by hand; MapDike at ${middle} of that (${low} to ${high})`);
}

process.exit(0);

// Usage: node run.mjs APP. Generates the types from a running cluster, checks client.ts against them, and runs it.
import { execSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { startCluster } from "./cluster.mjs";

setTimeout(() => { throw new Error("The check has not ended in ten minutes."); }, 600_000);
// Loopback needs no secret. With one, the nodes also show that its TLS works under Native AOT.
process.env.Dike__Cluster__Secret = crypto.randomUUID();
const cluster = await startCluster(process.argv[2], 3);
writeFileSync("api.json", await (await fetch(`${cluster.urls[0]}/openapi/v1.json`)).text());
execSync("npx --no -- openapi-typescript api.json -o api.d.ts", { stdio: "inherit" });
execSync("npx --no -- tsc client.ts --strict --module nodenext --target es2022", { stdio: "inherit" });
await (await import("./client.js")).run(cluster);
process.exit(0);

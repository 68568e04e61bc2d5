// Runs nodes of HttpApi on free loopback ports, until this process exits.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

export async function startCluster(app, count) {
  const servers = Array.from({ length: 2 * count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map(server => once(server, "listening")));
  const addresses = servers.map(server => `127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map(server => once(server.close(), "close")));
  const seeds = addresses.slice(count);
  const urls = addresses.slice(0, count).map(address => `http://${address}`);
  const data = mkdtempSync(join(tmpdir(), "dike-http-"));
  const nodes = [];
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
  process.on("exit", () => {
    nodes.forEach(node => node.kill("SIGKILL"));
    rmSync(data, { recursive: true, force: true, maxRetries: 10 });
  });

  async function start(index) {
    const node = nodes[index] = spawn(app, [
      `--urls=${urls[index]}`, `--Dike:Node:Name=node-${index}`, `--Dike:Node:Listen=${seeds[index]}`, `--Dike:Cluster:Seeds=${seeds}`,
      `--Dike:Node:DataDirectory=${join(data, `${index}`)}`, "--Dike:Client:Timeout=60s", "--Logging:LogLevel:Default=Error",
    ], { stdio: "inherit" });
    while (!await fetch(`${urls[index]}/purses`).then(response => response.ok, () => false)) {
      if ((node.exitCode ?? node.signalCode) !== null) throw new Error(`Node ${index} has exited.`);
      await setTimeout(100);
    }
  }

  async function kill(index) {
    nodes[index].kill("SIGKILL");
    await once(nodes[index], "exit");
  }

  await Promise.all(urls.map((_, index) => start(index)));
  return { urls, start, kill };
}

// Runs the sessions of HikariSessions.java with node-postgres. The arguments and the output are the same.
/* global require */

const { existsSync } = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const { Client } = require("pg");

const [url, statement, wakeFile] = process.argv.slice(2);
const report = (mode, result) => console.log(`${mode} ${result} ${Date.now()}`);

async function run(mode) {
  for (;;) {
    try {
      const client = new Client({ connectionString: url }).on("error", ({ message }) => console.error(message));
      await client.connect();
      for (;;) {
        report(mode, (await client.query(statement)).rows[0].host);
        while (mode !== "busy" && !existsSync(wakeFile)) {
          if (mode === "statement") await client.query("SELECT pg_sleep(3600)");
          await sleep(100);
        }
        await sleep(500);
      }
    } catch ({ message }) {
      console.error(message);
      report(mode, "error");
      await sleep(500);
    }
  }
}

["idle", "statement", "busy"].forEach(run);

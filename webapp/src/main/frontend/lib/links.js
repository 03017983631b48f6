// Page URLs and the REST client.

import { readableTimes } from "./format.js";
import { asOf, kept } from "./past.js";

const base = () => document.documentElement.dataset.root ?? "";

export const clusterPath = (name, tab) => kept(`${base()}/clusters/${encodeURIComponent(name)}${tab ? `/${tab}` : ""}`);
export const regionPath = (code) => kept(`${base()}/regions/${encodeURIComponent(code)}`);
/** Returns the URL of the overview filtered by a tag. */
export function tagPath(tag) {
  const asked = new URLSearchParams({ tag });
  const past = asOf();
  if (past) asked.set("at", past.text);
  return `${base()}/?${asked}`;
}
export const incidentPath = (id) => `${base()}/incidents/${encodeURIComponent(id)}`;
export const path = (rest) => `${base()}${rest}`;
/** Returns the last path segment, which names the page's resource. */
export const subject = () => decodeURIComponent(location.pathname.split("/").at(-1));

/** Calls the REST API. Rejects with the problem details, or with status 0 if there is no response. */
export async function ask(rest, options = {}) {
  const answer = await arrived(fetch(`${base()}/api/v1${rest}`, {
    ...options,
    headers: { Accept: "application/json", "X-Requested-With": "dashboard", ...options.headers },
  }));
  if (answer.ok) return answer.status === 204 ? null : arrived(answer.json());
  const problem = await answer.json().catch(() => ({}));
  throw new Refused(answer.status, problem);
}

const arrived = (answer) => answer.catch(() => {
  throw new Refused(0, { detail: "Failover Dashboard did not respond." });
});

export class Refused extends Error {
  constructor(status, problem) {
    super(readableTimes(problem.detail) ?? `The request failed with status ${status}. Try again.`);
    this.status = status;
    this.errors = (problem.errors ?? []).map((error) => ({ ...error, reason: readableTimes(error.reason) }));
  }
}

// The command line that sets up a new standby. Pure.

/** Invalid input becomes a placeholder, because the result is pasted into a shell. */
export function standbyCommand(cluster, { host, port, region }) {
  const safeHost = /^[a-z0-9][\w.-]*$/i.test(host) ? host : "HOST";
  const safePort = /^\d+$/.test(port) ? port : "PORT";
  const address = port === "" || port === "5432" ? safeHost : `${safeHost}:${safePort}`;
  return `failover setup ${address} --standby-of ${cluster}${region ? ` --region ${region}` : ""}`;
}

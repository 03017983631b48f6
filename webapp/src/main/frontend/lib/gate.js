// The words for the state of a lease gate.

const STATES = {
  CONFIRMING: { word: "Lease gate confirms", icon: "healthy", tone: "good", effect: "Commits do not wait for a distant standby." },
  AT_LIMIT: { word: "Lease gate at its limit", icon: "warning", tone: "warning", effect: "Commits wait until a distant standby has received more WAL." },
  ABSENT: { word: "Lease gate absent", icon: "warning", tone: "warning", effect: "Commits wait for a distant standby." },
  UNKNOWN: { word: "Lease gate unknown", icon: "unknown", tone: "unknown", effect: "The primary does not respond." },
};

export const gateLook = ({ state }) => STATES[state] ?? STATES.UNKNOWN;

export function gateEffect(gate) {
  const { effect } = gateLook(gate);
  if (gate.state !== "ABSENT") return effect;
  return `${effect} ${gate.reason ? `The gate cannot help: ${gate.reason}.` : "For the cause, see the readiness checks and the log of an instance in the primary's failure domain."}`;
}

/** The latest change of an attribute: its time in epoch milliseconds, and the value in JSON, or `null` if removed. */
type Attribute = readonly [name: string, stamp: number, json: string | null];

/**
 * One version of an HTTP session, as it is stored in JSON. Two releases of an application can serve one session, so
 * the format may only gain members.
 */
export interface StoredSession {
  /** Whether the session was destroyed. Later writes have no effect. */
  readonly isEnded: boolean;
  /** The last recorded access, in epoch milliseconds. */
  readonly accessedAt: number;
  /** The longest idle timeout that the session has had, or that a request has announced. */
  readonly longestMs: number;
  readonly attributes: readonly Attribute[];
}

/** Attributes in JSON, by their names. */
export type Attributes = ReadonlyMap<string, string>;

/** The new JSON of attributes, or `null` for those that are removed. */
export type Changes = ReadonlyMap<string, string | null>;

/** A removal must outlast every concurrent version that still has the attribute. */
const REMOVAL_RETENTION_MS = 86_400_000;

export const EMPTY: StoredSession = {isEnded: false, accessedAt: 0, longestMs: 0, attributes: []};

/** Combines concurrent versions in any order: the latest change of each attribute wins, and an end is final. */
export function merge(versions: readonly StoredSession[]): StoredSession {
  const latest = new Map<string, Attribute>();
  for (const attribute of versions.flatMap((version) => version.attributes)) {
    const [name, stamp, json] = attribute;
    const [, otherStamp = -1, otherJson] = latest.get(name) ?? [];
    if (stamp > otherStamp || (stamp === otherStamp && (json ?? "") > (otherJson ?? ""))) {
      latest.set(name, attribute);
    }
  }
  const isEnded = versions.some((version) => version.isEnded);
  return {
    isEnded,
    accessedAt: Math.max(...versions.map((version) => version.accessedAt)),
    longestMs: Math.max(...versions.map((version) => version.longestMs)),
    attributes: isEnded ? [] : [...latest.values()],
  };
}

/** Records an access with its changes. They replace what the session has, even if this clock is behind. */
export function withChanges(session: StoredSession, changes: Changes, time: number): StoredSession {
  const stamp = session.attributes.reduce((later, [, other]) => Math.max(later, other + 1), time);
  const kept = session.attributes.filter(
    ([name, changedAt, json]) => !changes.has(name) && (json !== null || time - changedAt < REMOVAL_RETENTION_MS),
  );
  const changed = [...changes].map(([name, json]): Attribute => [name, stamp, json]);
  return {...session, accessedAt: Math.max(session.accessedAt, time), attributes: [...kept, ...changed]};
}

export function attributesOf(session: StoredSession): Attributes {
  return new Map(session.attributes.flatMap(([name, , json]) => (json === null ? [] : [[name, json]])));
}

export function changesBetween(before: Attributes, after: Attributes): Changes {
  const names = [...new Set([...before.keys(), ...after.keys()])];
  return new Map(
    names.filter((name) => before.get(name) !== after.get(name)).map((name) => [name, after.get(name) ?? null]),
  );
}

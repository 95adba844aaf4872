// The parts of the node's responses that the console reads. openapi.yaml has the full definitions.

interface WhoamiDocument {
  name: string;
  open: boolean;
  allow: ("read" | "write" | "admin" | "backup")[];
  buckets: string[];
}

interface BackupDocument {
  state: "off" | "on" | "stopped";
  location?: string;
  agentSilentMillis?: number;
  complete?: number;
  lagMillis?: number;
  stalled: boolean;
  copied?: number;
  ranges: {from: number; until: number}[];
  problem?: string;
  damaged: string[];
  damage?: string;
}

interface MemberDocument {
  index: number;
  id: string;
  name: string;
  zone: string;
  region?: string;
  weight: number;
  data: string;
  admin: string;
  peer: string;
  state: string;
  conditions: string[];
  partitions: number;
  reachable: boolean;
}

interface ClusterDocument {
  level?: number;
  clusterName: string;
  node: string;
  epoch: string;
  n: number;
  healthy: boolean;
  strongKeys: boolean;
  partitions: {ok: number; degraded: number; withoutQuorum: number};
  troubles: {member: string; reason: string; since: string; text: string; next: string; warning?: boolean}[];
  state?: "healthy" | "degraded" | "unavailable";
  singleFailure?: {survivesNodeLoss: boolean; risks: {risk: string; text: string; next: string}[]};
  members: MemberDocument[];
  replacement?: {spares: string[]; deadSpares?: string[]; outage?: {text: string; overdue: boolean}};
  withoutSeat: {name: string; zone: string}[];
}

interface RingDocument {
  epoch: string;
  partitions: number;
  n: number;
  members: {index: number; name: string}[];
  rows: number[][];
  targets?: number[][];
  region?: string;
  regions?: {name: string}[];
}

interface RegionDocument {
  name: string;
  state: string;
  n: number;
  home: boolean;
  nodes: number;
  nodesAlive: number;
  roundTripMillis?: number;
  progress?: {done: number; total: number};
  lag: {to: string; seconds: number; partitionsDue: number; reportedSecondsAgo: number}[];
}

interface StalenessDocument {
  seconds: number;
  sampledReads: number;
  supersededReads: number;
  incompleteReads: number;
  oldestMissedMillis?: number;
  pairs: number;
  uncomparedPairs: number;
  agreedSecondsAgo?: number;
}

interface HintsDocument {
  targets: {node: string; pending: number; bytes: number; oldestSeconds: number}[];
}

interface TransfersDocument {
  pending: number;
  arrived: number;
  bytesPerSecond: number;
  etaSeconds?: number;
  incoming: {partition: number; state: string; copiedPercent?: number}[];
}

interface EventDocument {
  sequence: number;
  at: string;
  alarm: boolean;
  routine?: boolean;
  text: string;
}

interface AuditDocument {
  at: string;
  node: string;
  who: string;
  from: string;
  what: string;
  outcome: string;
  why?: string;
}

interface PlanDocument {
  etag: string;
  edits: string[];
  moves: number;
  bytes: number;
  diskBytes?: number;
  seconds: number;
  needsAllowFewer: boolean;
  warnings: string[];
  nodes: {node: string; before: number; after: number; fairShare: number}[];
}

interface TokenDocument {
  name: string;
  allow: string[];
  buckets?: string[];
  expires?: string;
  lastUsed?: string;
  from: "cluster" | "configuration";
  state: string;
}

interface UsageDocument {
  buckets: {bucket?: string; bucketBase64?: string; keys: number; bytes: number; used?: number}[];
  disk?: {roomBytes: number; bytesPerHour?: number; secondsUntilFull?: number};
}

interface EntriesDocument {
  registers: number;
  elements: number;
  shares: number;
  resets: number;
  receipts: number;
  doubledPatches: number;
  plainValues: number;
}

interface ReplicaDocument {
  node: string;
  role: string;
  status: string;
  reason?: string;
  lastRepair?: string | null;
  promise?: string | null;
  voting?: boolean;
  record?: {
    versionHash: string;
    heldAs?: "vote" | "copy";
    version?: string;
    ballot?: string;
    document?: EntriesDocument;
    siblings: {tag: string; size?: number; tombstone?: boolean}[];
  };
  hint?: {keptFor: string[]};
}

interface ExplainDocument {
  agreement: "same" | "different" | "unknown";
  replicas: ReplicaDocument[];
}

interface LockDocument {
  owner: string;
  token: string;
  expires: string;
}

interface CursorDocument {
  cursor: string;
  behindMillis: number;
  silent?: string[];
}

interface StepDocument {
  keys?: number;
  items?: number;
  bytes?: number;
  deleted?: number;
  unconfirmed?: number;
  complete: boolean;
  next?: string;
}

interface TopDocument {
  seconds: number;
  requests: number;
  keys: {
    key?: string;
    keyBase64?: string;
    sort?: string;
    sortBase64?: string;
    strong?: boolean;
    bucket?: string;
    bucketBase64?: string;
    requests: number;
    writes: number;
  }[];
}

interface SlowDocument {
  id: string;
  at: string;
  operation: string;
  strong?: boolean;
  who: string;
  millis: number;
  longest: {phase: string; node?: string; millis: number};
  phases: {receive: number; queue?: number; replicas?: number; answer?: number};
  replicas: {node: string; phase: string; after: number; millis?: number; failure?: string}[];
  trace?: string;
}

interface IndexDocument {
  name: string;
  fields: string[];
  ignoreCase?: boolean;
  entersArrays?: boolean;
  state: "building" | "ready";
  overflow?: boolean;
  readyPartitions: number;
  partitions: number;
  pendingNodes: string[];
}

interface ObjectiveDocument {
  bucket?: string;
  bucketBase64?: string;
  others?: boolean;
  objective: "availability" | "latency";
  withinMillis?: number;
  allowed: number;
  requests: number;
  missed: number;
  hourRequests: number;
  hourMissed: number;
}

interface ObjectivesDocument {
  objectives: ObjectiveDocument[];
}

package io.gramme.node.base.metrics.dropwizard;

import java.util.List;

/** Declares every metric of a node, in the order of the reference page. */
final class Families {
    static final Family BUILD =
            Family.gauge("gramme_build_info", "Always 1; the labels identify the build.", "version", "commit");

    static final Family HTTP_REQUESTS = Family.counter(
            "gramme_http_requests_total",
            "Completed requests; the code is 0 in the overflow series.",
            "route",
            "method",
            "code");
    static final Family HTTP_SECONDS = Family.secondsHistogram(
            "gramme_http_request_duration_seconds",
            "Time from the arrival of a request's headers to the end of its response, or to a feed's first line.",
            "route",
            "method");
    static final Family HTTP_CONNECTIONS =
            Family.gauge("gramme_http_connections", "Open connections to the data and admin ports.");
    static final Family CERTIFICATE = Family.gauge(
            "gramme_tls_certificate_remaining_seconds",
            "Time until a certificate in tls.cert, or the last CA in tls.clientCa, expires; present only with TLS.");

    static final Family COORDINATOR_SECONDS =
            Family.secondsHistogram("gramme_coordinator_seconds", "Time to coordinate a request.", "op", "result");
    static final Family BUCKET_KEYS = Family.gauge("gramme_bucket_keys", "Keys with a value on this node.", "bucket");
    static final Family BUCKET_BYTES =
            Family.gauge("gramme_bucket_bytes", "Uncompressed size of the keys with a value.", "bucket");
    static final Family BUCKET_TOMBSTONE_BYTES =
            Family.gauge("gramme_bucket_tombstone_bytes", "Size of the deleted keys that await their purge.", "bucket");
    static final Family BUCKET_QUOTA_USED = Family.gauge(
            "gramme_bucket_quota_used_ratio", "Used part of this node's allowance; 0 without a quota.", "bucket");
    static final Family BUCKET_REQUESTS =
            Family.counter("gramme_bucket_requests_total", "Requests and operations of batches.", "bucket");
    static final Family BUCKET_REFUSALS = Family.counter(
            "gramme_bucket_refusals_total", "Requests refused for load, the quota or the bucket's state.", "bucket");
    static final Family OBJECTIVE_REQUESTS = Family.counter(
            "gramme_objective_requests_total",
            "Requests that count towards a bucket's objective; for latency, only served single-key requests.",
            "bucket",
            "objective");
    static final Family OBJECTIVE_MISSED = Family.counter(
            "gramme_objective_missed_total",
            "Requests that missed the objective: they failed (status 5xx) or exceeded the bucket's latency.",
            "bucket",
            "objective");
    static final Family OBJECTIVE_RATIO = Family.gauge(
            "gramme_objective_ratio", "Share of requests that must meet the objective.", "bucket", "objective");
    static final Family OBJECTIVE_SECONDS =
            Family.gauge("gramme_objective_seconds", "Latency threshold of the bucket's objective.", "bucket");

    static final Family QUORUM_FAILURES =
            Family.counter("gramme_quorum_failures_total", "Requests that missed their quorum.", "op", "reason");
    static final Family SIBLINGS = Family.numberHistogram("gramme_siblings", "Siblings returned by reads.");
    static final Family READ_REPAIRS =
            Family.counter("gramme_read_repairs_total", "Stale replicas updated by read repair.");
    static final Family READ_COMPARISONS = Family.counter(
            "gramme_read_comparisons_total",
            "Reads that queried all owners: current, superseded by a late reply, or incomplete without an owner's reply.",
            "result");
    static final Family STALE_READ_AGE = Family.secondsHistogram(
            "gramme_stale_read_age_seconds", "Age of the oldest version that a superseded read lacked.");
    static final Family FORWARDS = Family.counter("gramme_forwards_total", "Requests forwarded to an owner.");
    static final Family FALLBACK_COORDINATIONS = Family.counter(
            "gramme_fallback_coordinations_total",
            "Requests coordinated by a fallback because no owner was reachable.");
    static final Family STALE_RING =
            Family.counter("gramme_stale_ring_total", "Replica requests that encountered a different ring epoch.");
    static final Family RETRIES = Family.counter(
            "gramme_retries_total",
            "Retried writes that created no new version, by whether the original version is still live.",
            "version");
    static final Family MARKERS_INVALIDATED = Family.counter(
            "gramme_markers_ended_total", "Actor markers invalidated because this node had lost state for the key.");
    static final Family LWW_DROPPED =
            Family.counter("gramme_lww_dropped_total", "Concurrent versions dropped by records with siblings=lww.");

    static final Family DOCUMENT_BATCH =
            Family.numberHistogram("gramme_document_batch_requests", "Writes of a document that share one commit.");
    static final Family DOCUMENT_RETRIES = Family.counter(
            "gramme_document_repeats_total", "Retried writes of documents that were recognised by their receipt.");
    static final Family DOCUMENT_EVICTIONS = Family.counter(
            "gramme_document_receipts_evicted_total",
            "Receipts that were dropped early because a document had too many; a retry of their patches may count twice.");
    static final Family DOCUMENT_FOLDS = Family.counter(
            "gramme_document_folds_total", "Documents whose metadata this node folded in a purge round.");

    static final Family FEEDS_OPEN = Family.gauge("gramme_feeds_open", "Change feeds that this node serves.");
    static final Family FEED_EVENTS =
            Family.counter("gramme_feed_events_total", "Values and deletes sent to the consumers of change feeds.");
    static final Family FEED_NOTICES = Family.counter(
            "gramme_feed_notices_total",
            "Log frames that members reported to this node's feeds; about N for each change.");
    static final Family FEED_TOO_OLD = Family.counter(
            "gramme_feed_cursors_too_old_total",
            "Feeds that ended because changes may be missing; their consumers must start again.");
    static final Family FEED_LAG = Family.secondsHistogram(
            "gramme_feed_behind_seconds",
            "How far behind a feed was at each of its pages; up to half a heartbeat when idle.");

    static final Family STRONG_BATCH = Family.numberHistogram(
            "gramme_strong_batch_requests", "Requests for a strong key that one proposed record covers.");
    static final Family STRONG_BALLOTS = Family.counter(
            "gramme_strong_ballots_total",
            "Ballots that this node began; a steady rate means that proposers compete for a partition.");
    static final Family STRONG_PREPARES = Family.counter(
            "gramme_strong_prepares_total",
            "Extra round trips for strong keys that were not yet written under the current ballot.");
    static final Family STRONG_REWRITES = Family.counter(
            "gramme_strong_rewrites_total",
            "Unchanged values of strong keys that were written again to make sure that they are chosen.");
    static final Family STRONG_RECEIPTS = Family.counter(
            "gramme_strong_receipt_checks_total",
            "Changes of strong keys that were answered from a receipt (found), or were older than the receipts (too_late).",
            "result");
    static final Family STRONG_PARTITIONS = Family.gauge(
            "gramme_strong_partitions",
            "Partitions in which this node does not vote on strong keys: rejoining, waiting_for_owner or waiting_for_recovery.",
            "state");
    static final Family STRONG_REJOINS = Family.counter(
            "gramme_strong_rejoins_total",
            "Partitions in which this node votes again after losing data, by whether their history is intact or may be cut.",
            "history");

    static final Family INFLIGHT = Family.gauge("gramme_inflight", "Requests in flight.", "kind");
    static final Family SHED = Family.counter(
            "gramme_shed_total",
            "Requests rejected by admission control: bucket_share if a bucket exceeded its share, slots if a pool was full, queue_delay if they would be late.",
            "reason");
    static final Family INFLIGHT_LIMIT =
            Family.gauge("gramme_inflight_limit", "Current limit on concurrent requests per shard.");
    static final Family LOOP_DELAY = Family.secondsHistogram(
            "gramme_event_loop_delay_seconds",
            "Time for which a due task waited for a shard's event loop, sampled ten times a second.",
            "shard");
    static final Family READ_MEMORY =
            Family.gauge("gramme_read_memory_bytes", "Large values held for reads and unsent responses.");
    static final Family MEMORY_USED =
            Family.gauge("gramme_memory_used_bytes", "Reserved part of the memory budget.", "pool");
    static final Family MEMORY_LIMIT = Family.gauge("gramme_memory_limit_bytes", "Size of the memory budget.", "pool");

    static final Family FSYNC_SECONDS =
            Family.secondsHistogram("gramme_log_fsync_seconds", "Duration of an fsync of the log.");
    static final Family SYNCED_RECORDS =
            Family.numberHistogram("gramme_log_fsync_records", "Records that one fsync made durable.");
    static final Family LOG_BYTES = Family.counter("gramme_log_written_bytes_total", "Bytes made durable in the log.");
    static final Family READ_SECONDS =
            Family.secondsHistogram("gramme_storage_read_seconds", "Duration of a read from the store.");
    static final Family COMPACTION_BYTES =
            Family.counter("gramme_compaction_bytes_total", "Bytes that compaction has read or written.", "direction");
    static final Family RUN_SECONDS =
            Family.secondsHistogram("gramme_index_run_build_seconds", "Time to build a sorted run of the index.");
    static final Family RUN_ENTRIES =
            Family.counter("gramme_index_run_entries_total", "Entries written to sorted runs of the index.");
    static final Family STORAGE_ERRORS =
            Family.counter("gramme_storage_errors_total", "Records and pages that could not be read.");
    static final Family PREFETCHES = Family.counter(
            "gramme_storage_uncached_reads_total",
            "Reads that missed the page cache and waited for the disk on a reader thread.");
    static final Family STORAGE_REFUSED =
            Family.counter("gramme_storage_refused_total", "Writes the store refused.", "reason");
    static final Family STORAGE_FULL =
            Family.gauge("gramme_storage_full", "1 while the disk is too full for new values, otherwise 0.");

    static final Family STORAGE_BYTES =
            Family.gauge("gramme_storage_bytes", "Disk space by kind, after compression.", "kind");
    static final Family STORAGE_LOGICAL_BYTES =
            Family.gauge("gramme_storage_logical_bytes", "Size of the log's live records before compression.");
    static final Family STORAGE_COMPRESSION = Family.gauge(
            "gramme_storage_compression",
            "1 if the node compresses its log; 0 if that is off, unavailable or awaits feature level 6.");
    static final Family STORAGE_KEYS = Family.gauge("gramme_storage_keys", "Keys in the index.");
    static final Family NAME_INDEX_PENDING =
            Family.gauge("gramme_name_index_pending_partitions", "Partitions whose name index has yet to be filled.");
    static final Family INDEXES_BUILDING =
            Family.gauge("gramme_indexes_building", "Secondary indexes that this node has yet to build.");

    static final Family HINTS_PENDING = Family.gauge("gramme_hints_pending", "Hints awaiting delivery.");
    static final Family HINTS_BYTES =
            Family.gauge("gramme_hints_pending_bytes", "Size of the hints awaiting delivery.");
    static final Family HINTS_OLDEST =
            Family.gauge("gramme_hints_oldest_seconds", "Age of the oldest pending hint, accurate to a minute.");
    static final Family AGREED_AGE = Family.gauge(
            "gramme_replicas_agreed_age_seconds",
            "Age of the oldest hint or last complete exchange that this node is responsible for. Absent if unknown.");
    static final Family UNCOMPARED_PAIRS = Family.gauge(
            "gramme_replicas_uncompared_pairs",
            "Pairs of replicas that this node has yet to compare since it started or the partition moved.");
    static final Family HINTS_REPLAYED = Family.counter("gramme_hints_replayed_total", "Hints delivered.");
    static final Family HINTS_DROPPED =
            Family.counter("gramme_hints_dropped_total", "Hints dropped undelivered.", "reason");
    static final Family HINTS_REFUSED = Family.counter(
            "gramme_hints_refused_total", "Hints refused because the store is full of hints that must not be dropped.");

    static final Family SPANS_SENT =
            Family.counter("gramme_trace_spans_sent_total", "Spans accepted by the trace collector.");
    static final Family SPANS_DROPPED = Family.counter(
            "gramme_trace_spans_dropped_total",
            "Spans dropped because the export failed, the collector rejected them or the queue was full.");

    static final Family EXCHANGE_SECONDS = Family.secondsHistogram(
            "gramme_antientropy_exchange_seconds", "Duration of an exchange with a peer.", "outcome");
    static final Family KEYS_REPAIRED =
            Family.counter("gramme_antientropy_keys_repaired_total", "Keys that differed and were merged.");
    static final Family REPAIR_BYTES =
            Family.counter("gramme_antientropy_sent_bytes_total", "Bytes sent to compare and repair.");
    static final Family PARTITIONS_DUE = Family.gauge(
            "gramme_antientropy_partitions_due",
            "Partitions due for an exchange ahead of schedule, counted once per peer.");
    static final Family TREE_DRIFT = Family.counter(
            "gramme_antientropy_tree_drift_total",
            "Merkle tree leaves that did not match the store, which indicates a bug.");
    static final Family CORRUPT_RECORDS =
            Family.counter("gramme_antientropy_damaged_records_total", "Records that a check found to be unreadable.");
    static final Family RESTORED_RECORDS = Family.counter(
            "gramme_antientropy_rescued_records_total", "Unreadable records restored from the other owners.");
    static final Family UNTRUSTED = Family.gauge(
            "gramme_antientropy_partitions_untrusted",
            "Partitions that are untrusted on this node until they are repaired.");

    // Both labels name the receiving region. A Prometheus target's own label "region" replaces the first.
    static final Family REGION_LAG = Family.gauge(
            "gramme_region_lag_seconds",
            "Age of the oldest write of this node that another region may lack.",
            "region",
            "to_region");
    static final Family REGION_DUE = Family.gauge(
            "gramme_region_partitions_due",
            "Partitions that this node must push to another region.",
            "region",
            "to_region");
    static final Family REGION_RELAYS = Family.counter(
            "gramme_region_relays_total",
            "Writes relayed to another region; push rounds deliver the missed ones.",
            "outcome");
    static final Family REGION_BYTES = Family.counter(
            "gramme_region_bytes_total",
            "Bytes of the records that this node relayed or pushed to other regions, and of its comparisons with them.",
            "kind");

    static final Family PURGED =
            Family.counter("gramme_purged_total", "Dead records that this node confirmed as purged from every owner.");
    static final Family CLOCKS_TRIMMED = Family.counter(
            "gramme_clocks_trimmed_total", "Records that this node confirmed as trimmed or folded on every owner.");
    static final Family PURGES_BLOCKED = Family.counter(
            "gramme_purges_blocked_total",
            "Dead records deferred to a later purge round, by the first obstacle.",
            "block");
    static final Family LEDGER_EXPIRED =
            Family.counter("gramme_purge_ledger_forgotten_total", "Expired entries removed from the purge ledger.");
    static final Family EXPIRED_BYTES =
            Family.counter("gramme_expired_bytes_total", "Bytes of expired values that were emptied.");
    static final Family EXPIRY_SWEEPS_LATE = Family.counter(
            "gramme_expiry_sweeps_late_total",
            "Sweeps of the buckets with expiryEvents that took over 45 s, so events may take over two minutes.");
    static final Family QUARANTINED = Family.counter(
            "gramme_fenced_total", "Records from restored disks quarantined because they may have been purged.");

    static final Family BACKGROUND_BYTES =
            Family.counter("gramme_background_bytes_total", "Bytes granted by the background budget.", "task");
    static final Family BACKGROUND_WAIT = Family.secondsHistogram(
            "gramme_background_wait_seconds", "Time that background work waited for its budget.", "task");
    static final Family BACKGROUND_BUDGET = Family.gauge(
            "gramme_background_budget_bytes_per_second",
            "Current share of the background budget for transfers, repair and hints.");

    static final Family MEMBERS =
            Family.gauge("gramme_gossip_members", "Members by state, including this node.", "state");
    static final Family PARTITIONS = Family.gauge(
            "gramme_ring_partitions",
            "Partitions that have all copies (whole), lack one (degraded), or fail default reads or writes (without_quorum).",
            "state");
    static final Family REPLACEMENT_OVERDUE = Family.gauge(
            "gramme_replacement_overdue",
            "1 while a member has been down for longer than the replacement delay, and no plan restores its copies.");
    static final Family MEMBER_PROBLEMS = Family.gauge(
            "gramme_member_trouble",
            "1 for each current problem that this node sees on a member or region; absent if the cluster is healthy.",
            "member",
            "reason");
    static final Family MEMBER_WARNINGS = Family.gauge(
            "gramme_member_warning",
            "1 for each current problem that needs an operator, but leaves the cluster healthy.",
            "member",
            "reason");
    static final Family SINGLE_FAILURE_RISKS = Family.gauge(
            "gramme_single_failure_risk",
            "1 if the cluster would not survive, or not heal, one more failure of this kind.",
            "risk");
    static final Family FAILING_KEYS = Family.gauge(
            "gramme_failing_key",
            "The failures of one kind of work on a key, for up to 16 keys; absent while no key fails on this node.",
            "bucket",
            "key",
            "work");
    static final Family BACKUP_LAG = Family.gauge(
            "gramme_backup_lag_seconds",
            "How far the backup is behind; during the first copy, the time since it advanced. Absent unless backups are on.");
    static final Family BACKUP_DAMAGED = Family.gauge(
            "gramme_backup_damaged_objects",
            "Damaged or missing objects that a verification reported within 24 hours, up to 20. Absent unless backups are on.");
    static final Family PROBES_FAILED = Family.counter(
            "gramme_gossip_probes_failed_total", "Probes that received neither a direct nor an indirect response.");
    static final Family REFUTATIONS =
            Family.counter("gramme_gossip_refutations_total", "Suspicions about this node that it refuted.");
    static final Family PACKETS_REFUSED = Family.counter(
            "gramme_gossip_packets_refused_total",
            "Packets rejected as malformed, wrongly signed or from another cluster.");
    static final Family HEALTH_SCORE =
            Family.gauge("gramme_gossip_health_score", "Lifeguard's local health score; 0 is healthy.");
    static final Family CLOCK_SKEW =
            Family.gauge("gramme_clock_skew_seconds", "Largest clock difference to a live peer.");
    static final Family EPOCH = Family.gauge("gramme_ring_epoch", "Newest decided ring version known to this node.");

    static final Family PEER_CONNECTIONS = Family.gauge("gramme_peer_connections", "Open connections to peers.");
    static final Family HANDSHAKES_REFUSED =
            Family.counter("gramme_peer_hellos_refused_total", "Peer handshakes that were refused.", "verdict");
    static final Family PEER_FAULTS = Family.counter(
            "gramme_peer_faults_total", "Broken streams, malformed messages and oversized datagrams.", "kind");
    static final Family PEER_OVERLOADED =
            Family.counter("gramme_peer_overloaded_total", "Requests not sent because the peer's queue was full.");
    static final Family PEER_BYTES =
            Family.counter("gramme_peer_bytes_total", "Bytes exchanged with peers.", "direction");
    static final Family PEER_WRITES = Family.counter("gramme_peer_writes_total", "Writes of batched frames.");

    static final Family JVM_MEMORY_USED = Family.gauge("jvm_memory_used_bytes", "Memory in use.", "area");
    static final Family JVM_MEMORY_COMMITTED =
            Family.gauge("jvm_memory_committed_bytes", "Memory obtained from the operating system.", "area");
    static final Family JVM_MEMORY_MAX =
            Family.gauge("jvm_memory_max_bytes", "Maximum memory; -1 if unbounded.", "area");
    static final Family JVM_BUFFERS =
            Family.gauge("jvm_buffer_pool_used_bytes", "Memory used by direct and mapped buffers.", "pool");
    static final Family JVM_GC_COUNT = Family.counter("jvm_gc_collections_total", "Garbage collections.", "gc");
    static final Family JVM_GC_SECONDS =
            Family.counter("jvm_gc_seconds_total", "Time spent in garbage collection.", "gc");
    static final Family JVM_THREADS = Family.gauge("jvm_threads", "Live threads.");
    static final Family JVM_UPTIME = Family.gauge("jvm_uptime_seconds", "Time since the process started.");

    static final List<Family> ALL = List.of(
            BUILD,
            HTTP_REQUESTS,
            HTTP_SECONDS,
            HTTP_CONNECTIONS,
            CERTIFICATE,
            COORDINATOR_SECONDS,
            OBJECTIVE_REQUESTS,
            OBJECTIVE_MISSED,
            OBJECTIVE_RATIO,
            OBJECTIVE_SECONDS,
            BUCKET_KEYS,
            BUCKET_BYTES,
            BUCKET_TOMBSTONE_BYTES,
            BUCKET_QUOTA_USED,
            BUCKET_REQUESTS,
            BUCKET_REFUSALS,
            QUORUM_FAILURES,
            SIBLINGS,
            READ_REPAIRS,
            READ_COMPARISONS,
            STALE_READ_AGE,
            FORWARDS,
            FALLBACK_COORDINATIONS,
            STALE_RING,
            RETRIES,
            MARKERS_INVALIDATED,
            LWW_DROPPED,
            DOCUMENT_BATCH,
            DOCUMENT_RETRIES,
            DOCUMENT_EVICTIONS,
            DOCUMENT_FOLDS,
            FEEDS_OPEN,
            FEED_EVENTS,
            FEED_NOTICES,
            FEED_TOO_OLD,
            FEED_LAG,
            STRONG_BATCH,
            STRONG_BALLOTS,
            STRONG_PREPARES,
            STRONG_REWRITES,
            STRONG_RECEIPTS,
            STRONG_PARTITIONS,
            STRONG_REJOINS,
            INFLIGHT,
            SHED,
            INFLIGHT_LIMIT,
            LOOP_DELAY,
            READ_MEMORY,
            MEMORY_USED,
            MEMORY_LIMIT,
            FSYNC_SECONDS,
            SYNCED_RECORDS,
            LOG_BYTES,
            READ_SECONDS,
            COMPACTION_BYTES,
            RUN_SECONDS,
            RUN_ENTRIES,
            STORAGE_ERRORS,
            PREFETCHES,
            STORAGE_REFUSED,
            STORAGE_BYTES,
            STORAGE_LOGICAL_BYTES,
            STORAGE_COMPRESSION,
            STORAGE_FULL,
            STORAGE_KEYS,
            NAME_INDEX_PENDING,
            INDEXES_BUILDING,
            HINTS_PENDING,
            HINTS_BYTES,
            HINTS_OLDEST,
            HINTS_REPLAYED,
            HINTS_DROPPED,
            HINTS_REFUSED,
            SPANS_SENT,
            SPANS_DROPPED,
            EXCHANGE_SECONDS,
            KEYS_REPAIRED,
            AGREED_AGE,
            UNCOMPARED_PAIRS,
            REPAIR_BYTES,
            PARTITIONS_DUE,
            TREE_DRIFT,
            CORRUPT_RECORDS,
            RESTORED_RECORDS,
            UNTRUSTED,
            REGION_LAG,
            REGION_DUE,
            REGION_RELAYS,
            REGION_BYTES,
            PURGED,
            CLOCKS_TRIMMED,
            PURGES_BLOCKED,
            LEDGER_EXPIRED,
            EXPIRED_BYTES,
            EXPIRY_SWEEPS_LATE,
            QUARANTINED,
            BACKGROUND_BYTES,
            BACKGROUND_WAIT,
            BACKGROUND_BUDGET,
            MEMBERS,
            MEMBER_PROBLEMS,
            MEMBER_WARNINGS,
            SINGLE_FAILURE_RISKS,
            REPLACEMENT_OVERDUE,
            FAILING_KEYS,
            BACKUP_LAG,
            BACKUP_DAMAGED,
            PARTITIONS,
            PROBES_FAILED,
            REFUTATIONS,
            PACKETS_REFUSED,
            HEALTH_SCORE,
            CLOCK_SKEW,
            EPOCH,
            PEER_CONNECTIONS,
            HANDSHAKES_REFUSED,
            PEER_FAULTS,
            PEER_OVERLOADED,
            PEER_BYTES,
            PEER_WRITES,
            JVM_MEMORY_USED,
            JVM_MEMORY_COMMITTED,
            JVM_MEMORY_MAX,
            JVM_BUFFERS,
            JVM_GC_COUNT,
            JVM_GC_SECONDS,
            JVM_THREADS,
            JVM_UPTIME);

    private Families() {}
}

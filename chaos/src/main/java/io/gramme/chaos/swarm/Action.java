package io.gramme.chaos.swarm;

/** The client operation or fault that a step performs. */
public enum Action {
    READ(false),
    /** A read that must cover the contexts that this client has received. */
    READ_AFTER(false),
    READ_CONSISTENT(false),
    /** A write without a context. */
    WRITE_BLIND(false),
    /** A write with the context of this client's last read. */
    WRITE_ON_READ(false),
    /** A write with the context returned by this client's last write. */
    WRITE_ON_WRITE(false),
    /** A write with one of this client's older contexts. */
    WRITE_ON_OLD(false),
    /** A read, followed by a write with the returned context. */
    READ_MODIFY_WRITE(false),
    DELETE(false),
    /** A write with a TTL. */
    WRITE_EXPIRING(false),
    /** A write whose response is ignored and which is retried on another node. */
    WRITE_TWICE(false),
    /** A read, followed by a write with its ETag and without its context. */
    WRITE_IF_MATCH(false),
    /** A delete without a context. */
    DELETE_FORCED(false),
    /** A scan of a range of a collection. */
    RANGE(false),
    /** A scan of a bucket. */
    LIST(false),
    /** A slow scan of the keys of a crowded plan. */
    LIST_CROWD(false),
    /** A clear of a range or of a part of a bucket. */
    CLEAR(false),
    /** Writes many consecutive items, which then expire or are cleared. */
    CONSUME_QUEUE(false),
    /** A client's next operation on a strong key or a lock. */
    STRONG_OPERATION(false),
    /** A client's next operation on a document. */
    DOCUMENT(false),
    /** Many concurrent patches of one document. */
    DOCUMENT_BURST(false),
    /** Starts a consumer of a change feed, which runs until the end. */
    START_FEED_CONSUMER(false),
    /** Changes one to three settings of a bucket. */
    BUCKET_CHANGE(false),
    /** An operator compacts and packs the log of a node. */
    COMPACT(false),
    /** An operator repairs all partitions of a node. */
    REPAIR(false),
    /** Starts a continuous backup, which runs until the end. */
    START_BACKUP(false),
    /** Kills, stops or pauses a backup agent, or makes its store fail or hang. */
    DISTURB_BACKUP(false),
    /** Creates, drops or redefines a secondary index. */
    INDEX_CHANGE(false),
    /** A walk through a secondary index. */
    FIND(false),
    /** Starts a client that sends changes by plain HTTP, one after another. */
    HTTP_CLIENT(false),
    /** A request to a bucket that may have a quota, or be closed or dropped. */
    TENANT_REQUEST(false),
    /** An operator changes such a bucket's quota, share or state. */
    TENANT_POLICY(false),
    /** More reads, lists and feeds of such a bucket than a node's pools admit. */
    TENANT_FLOOD(false),
    /** Lowers the sizes of pages, batches and queues for the whole run, regardless of its time. */
    TINY_SIZES(false),
    /** Starts a program that relies on the guarantees for everyday faults. Its machine is the one that the fault hits. */
    EVERYDAY_PROGRAM(false),

    /** A power failure: any unsynced page or directory entry may be lost. */
    POWER_CUT(true),
    /** The process dies, but the machine stays up. */
    PROCESS_DEATH(true),
    CLEAN_STOP(true),
    START(true),
    PAUSE(true),
    RESUME(true),
    /** Two groups cannot reach each other. */
    PARTITION(true),
    ONE_WAY_PARTITION(true),
    /** A partition with one machine that can reach both groups. */
    BRIDGE(true),
    /** One machine can reach no other. */
    ISOLATION(true),
    HEAL_PARTITIONS(true),
    /** Links drop, duplicate and delay packets, and report spurious errors. */
    ROUGH_LINKS(true),
    /** One machine's links are slow. */
    SLOW_LINKS(true),
    HEALTHY_LINKS(true),
    SLOW_DISK(true),
    FAST_DISK(true),
    FULL_DISK(true),
    ROOMY_DISK(true),
    /** An upcoming fsync fails and loses the data that it should have persisted. */
    FSYNC_ERROR(true),
    /** An append writes only part of its data. */
    SHORT_APPEND(true),
    CLOCK_DRIFT(true),
    /** The wall clock steps by up to an hour. */
    CLOCK_STEP(true),
    /** Takes a copy of the disk for a later restore. */
    BACKUP(true),
    /** A power failure, after which the disk is restored from the backup. */
    RESTORE(true),
    /** A power failure, after which the machine starts with an empty disk as a new node. */
    LOST_DISK(true),
    /** Another machine starts on a copy of a running machine's disk. */
    CLONED_DISK(true),
    CLONE_ENDS(true),
    /** A bit flips in synced data. */
    BIT_FLIP(true),
    /** Machines crash, pause or are cut off when a later seal of a moving partition is requested or confirmed. */
    FAULT_AT_SEAL(true),
    /** The same, when a node has learned that a partition switched to its new replica set. */
    FAULT_AT_SWITCH(true),
    /** The same, in a vote on the ring. */
    FAULT_AT_RING_VOTE(true),
    /** The same, in a vote on a strong key. */
    FAULT_AT_STRONG_VOTE(true),
    /** The same, in a round of a purge. */
    FAULT_AT_PURGE(true),
    /** The same, when a segment or a sorted run is installed or deleted. */
    FAULT_AT_PACK(true),
    /** The same, when a hint or a former owner's records are handed off. */
    FAULT_AT_HANDOFF(true),
    /** The same, at any message. Each type that is in use is about equally likely, however rare its messages are. */
    FAULT_AT_MESSAGE(true),
    /** The machine loses power while a spare runs, or loses its disk and returns as a spare itself. */
    SPARE_OFFERED(true),
    /** The machine returns, and the spare's offer ends. */
    SPARE_WITHDRAWN(true),
    /** An operator drains a node for a few seconds. */
    DRAIN(true),
    /** Clients write large values to one key at once, which merge into a record near or beyond the storage limit. */
    WRITE_BURST(true),
    /** All disks become small, and a client writes until they are full. */
    FILL_DISKS(true),
    /** That client deletes a third of its keys. */
    FREE_DISKS(true),
    /** One kind of work throws for one key, on every node. */
    KEY_FAULT(true),
    /** An operator changes the ring or cancels a change. */
    RING_CHANGE(true),
    /** A machine is upgraded to the newest release and restarted. */
    NEW_RELEASE(true),
    /** An operator tries to raise the feature level, which is rejected while an older release is running. */
    RAISE_LEVEL(true),
    /** An operator tries to enable strong keys. */
    ENABLE_STRONG(true),
    /** The machine's region is cut off from all others. */
    REGION_CUT(true),
    /** The machine's region can only send to the others, or only receive from them. */
    REGION_ONE_WAY_CUT(true),
    /** The machine's region is cut off from one other region, and both still reach the third. */
    REGION_PAIR_CUT(true),
    HEAL_REGION_CUTS(true),
    /** The links of the machine's region to the others carry only a few kilobytes a second. */
    THIN_LINKS(true),
    WIDE_LINKS(true),
    /** Takes a copy of every disk of the machine's region. */
    REGION_BACKUP(true),
    /** All machines of the region lose power and are restored from those copies. */
    REGION_RESTORE(true),
    /** The machine's region is destroyed, and an operator declares it lost. */
    REGION_LOSS(true),
    /** An operator changes the N of the machine's region. */
    REPLICAS_CHANGE(true),
    /** An operator cancels the change of N in the machine's region. */
    REPLICAS_CANCELLATION(true),
    /** An operator makes the machine's region the home region. */
    HOME_CHANGE(true),
    /** An operator adds the machine's region. */
    REGION_ADDITION(true),
    /** An operator removes the machine's region. */
    REGION_REMOVAL(true);

    private final boolean fault;

    Action(boolean fault) {
        this.fault = fault;
    }

    /** Whether this is a client operation on many keys. */
    boolean isBulk() {
        return this == RANGE || this == LIST || this == LIST_CROWD || this == CLEAR || this == CONSUME_QUEUE;
    }

    boolean isDocumentOperation() {
        return this == DOCUMENT || this == DOCUMENT_BURST;
    }

    boolean isIndexOperation() {
        return this == INDEX_CHANGE || this == FIND;
    }

    boolean isTenantOperation() {
        return this == TENANT_REQUEST || this == TENANT_POLICY || this == TENANT_FLOOD;
    }

    /** Whether this waits for an event, and then injects a fault. */
    boolean awaitsEvent() {
        return compareTo(FAULT_AT_SEAL) >= 0 && compareTo(FAULT_AT_MESSAGE) <= 0;
    }

    /** Whether this drives all replicas to a limit together. */
    boolean reachesLimit() {
        return compareTo(WRITE_BURST) >= 0 && compareTo(KEY_FAULT) <= 0;
    }

    /** Whether this is a fault of the links between regions, or its end. */
    boolean affectsRegionLinks() {
        return compareTo(REGION_CUT) >= 0 && compareTo(WIDE_LINKS) <= 0;
    }

    /** Whether this affects a region as a whole. */
    boolean affectsWholeRegion() {
        return compareTo(REGION_CUT) >= 0;
    }

    /** Whether this changes the replica sets or the regions. */
    boolean changesRing() {
        return this == RING_CHANGE || this == SPARE_OFFERED || compareTo(REGION_LOSS) >= 0;
    }

    /** Whether this may stop, slow or disconnect nodes within a region. */
    boolean isLocalFault() {
        return fault
                && !affectsRegionLinks()
                && switch (this) {
                    case RING_CHANGE, RAISE_LEVEL, ENABLE_STRONG, CLOCK_DRIFT, CLOCK_STEP, BACKUP -> false;
                    case REGION_BACKUP, REPLICAS_CHANGE, REGION_ADDITION, REGION_REMOVAL -> false;
                    case REPLICAS_CANCELLATION, HOME_CHANGE -> false;
                    default -> true;
                };
    }

    /** Whether this ends a fault other than a cut between regions. */
    boolean endsFault() {
        return switch (this) {
            case START, RESUME, HEAL_PARTITIONS, HEALTHY_LINKS, FAST_DISK, ROOMY_DISK, CLONE_ENDS, WIDE_LINKS -> true;
            default -> false;
        };
    }

    /** Whether this may disturb the nodes of any region, regardless of its machine. */
    boolean affectsAllRegions() {
        return this == PARTITION
                || this == ONE_WAY_PARTITION
                || this == BRIDGE
                || this == ROUGH_LINKS
                || reachesLimit();
    }

    /** Whether this is a client operation on one plain key or item. */
    boolean isPlainKeyOperation() {
        return !fault
                && !isBulk()
                && this != STRONG_OPERATION
                && this != START_FEED_CONSUMER
                && this != BUCKET_CHANGE
                && this != COMPACT
                && this != REPAIR
                && this != TINY_SIZES
                && this != EVERYDAY_PROGRAM
                && this != HTTP_CLIENT
                && this != START_BACKUP
                && this != DISTURB_BACKUP
                && !isTenantOperation()
                && !isIndexOperation()
                && !isDocumentOperation();
    }

    /** Whether this is anything other than a client operation. */
    public boolean isFault() {
        return fault;
    }
}

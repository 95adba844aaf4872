package io.gramme.node.cluster.transport.kryo;

import static io.gramme.ring.FeatureLevel.BACKUPS;
import static io.gramme.ring.FeatureLevel.CHANGE_FEEDS;
import static io.gramme.ring.FeatureLevel.COLLECTIONS;
import static io.gramme.ring.FeatureLevel.PURGE_NOTICES;
import static io.gramme.ring.FeatureLevel.REGIONS;
import static io.gramme.ring.FeatureLevel.STRONG_KEYS;
import static io.gramme.ring.FeatureLevel.TRACING;
import static io.gramme.ring.FeatureLevel.WAKE_UPS;

import com.esotericsoftware.kryo.Kryo;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensPush;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensReply;
import io.gramme.node.cluster.transport.AdminMessage.Explain;
import io.gramme.node.cluster.transport.AdminMessage.ExplainReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.BackupMessage.BackupPush;
import io.gramme.node.cluster.transport.BackupMessage.BackupReply;
import io.gramme.node.cluster.transport.BucketMessage.SettingsPush;
import io.gramme.node.cluster.transport.BucketMessage.SettingsReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockReply;
import io.gramme.node.cluster.transport.ClockMessage.ClockRequest;
import io.gramme.node.cluster.transport.ClusterMessage.ClusterNameReply;
import io.gramme.node.cluster.transport.ClusterMessage.ClusterNameRequest;
import io.gramme.node.cluster.transport.ClusterMessage.HashKeysReply;
import io.gramme.node.cluster.transport.ClusterMessage.HashKeysRequest;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckReply;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckRequest;
import io.gramme.node.cluster.transport.FindMessage;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.GossipMessage.PushPull;
import io.gramme.node.cluster.transport.GossipMessage.PushPullReply;
import io.gramme.node.cluster.transport.GossipMessage.TcpPing;
import io.gramme.node.cluster.transport.GossipMessage.TcpPong;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeNotice;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.StaleRing;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterReply;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.RelayMessage.RegionCopy;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayAck;
import io.gramme.node.cluster.transport.RelayMessage.RelayRead;
import io.gramme.node.cluster.transport.ReplicaMessage.PreparedRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadUnreadable;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.RingMessage.RingBody;
import io.gramme.node.cluster.transport.RingMessage.RingPull;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.BallotRejected;
import io.gramme.node.cluster.transport.StrongMessage.ListAtHome;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverReply;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverRequest;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheckReply;
import io.gramme.node.cluster.transport.TraceMessage.Traced;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.SealReply;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.WatchMessage;
import io.gramme.ring.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The permanent number, the serializer and the minimum feature level of every message. Numbers are never reused and
 * fields never change: a changed message gets a new number. Families start at multiples of 16; Kryo reserves 0..15.
 *
 * <p>A new message needs the level of the release that adds it, and its sender checks {@link #maySend}. Messages 208 to
 * 241 are newer than level 1 but are sent at any level: their senders handle the refusal of an older release.
 */
public final class MessageRegistry {
    /** One message type, with the lowest feature level at which a node may send it. */
    record Entry<M extends Message>(
            int number, Class<M> type, WireSerializer.Writer<M> writer, WireSerializer.Reader<M> reader, int level) {
        Entry(int number, Class<M> type, WireSerializer.Writer<M> writer, WireSerializer.Reader<M> reader) {
            this(number, type, writer, reader, FeatureLevel.FIRST.number());
        }

        Entry<M> fromLevel(int minimum) {
            return new Entry<>(number, type, writer, reader, minimum);
        }

        void registerIn(Kryo kryo) {
            kryo.register(type, new WireSerializer<>(type, writer, reader), number);
        }
    }

    static final List<Entry<?>> ENTRIES = List.of(
            new Entry<>(16, ReplicaWrite.class, ReplicaWire::writeWrite, ReplicaWire::readWrite),
            new Entry<>(17, WriteAck.class, ReplicaWire::writeAck, ReplicaWire::readAck),
            new Entry<>(18, ReplicaRead.class, ReplicaWire::writeRead, ReplicaWire::readRead),
            new Entry<>(19, ReadRecord.class, ReplicaWire::writeRecord, ReplicaWire::readRecord),
            new Entry<>(20, ReadDigest.class, ReplicaWire::writeDigest, ReplicaWire::readDigest),
            new Entry<>(21, ReadAbsent.class, ReplicaWire::writeAbsent, ReplicaWire::readAbsent),
            new Entry<>(22, ReadUnreadable.class, ReplicaWire::writeUnreadable, ReplicaWire::readUnreadable),
            new Entry<>(23, PreparedRead.class, ReplicaWire::writePrepared, ReplicaWire::readPrepared)
                    .fromLevel(FeatureLevel.GUARDED_WRITES),
            new Entry<>(32, Forward.class, NodeWire::writeForward, NodeWire::readForward),
            new Entry<>(33, ForwardReply.class, NodeWire::writeForwardReply, NodeWire::readForwardReply),
            new Entry<>(48, StaleRing.class, NodeWire::writeStaleRing, NodeWire::readStaleRing),
            new Entry<>(49, NotServed.class, NodeWire::writeNotServed, NodeWire::readNotServed),
            new Entry<>(64, RingPull.class, NodeWire::writeRingPull, NodeWire::readRingPull),
            new Entry<>(65, RingBody.class, NodeWire::writeRingBody, NodeWire::readRingBody),
            new Entry<>(80, RegisterRequest.class, NodeWire::writeRegister, NodeWire::readRegister),
            new Entry<>(81, RegisterReply.class, NodeWire::writeRegisterReply, NodeWire::readRegisterReply),
            new Entry<>(96, PushPull.class, NodeWire::writePushPull, NodeWire::readPushPull),
            new Entry<>(97, PushPullReply.class, NodeWire::writePushPullReply, NodeWire::readPushPullReply),
            new Entry<>(98, TcpPing.class, NodeWire::writePing, NodeWire::readPing),
            new Entry<>(99, TcpPong.class, NodeWire::writePong, NodeWire::readPong),
            new Entry<>(112, SettingsPush.class, NodeWire::writeSettings, NodeWire::readSettings),
            new Entry<>(113, SettingsReply.class, NodeWire::writeSettingsReply, NodeWire::readSettingsReply),
            new Entry<>(160, PurgePrepare.class, PurgeWire::writePrepare, PurgeWire::readPrepare),
            new Entry<>(161, PurgeApply.class, PurgeWire::writeApply, PurgeWire::readApply),
            new Entry<>(162, PurgeItemStates.class, PurgeWire::writeItemStates, PurgeWire::readItemStates),
            new Entry<>(163, LeftoversRequest.class, PurgeWire::writeLeftoversRequest, PurgeWire::readLeftoversRequest),
            new Entry<>(164, LeftoversReport.class, PurgeWire::writeLeftoversReport, PurgeWire::readLeftoversReport),
            new Entry<>(165, PurgeCheckRequest.class, PurgeWire::writeCheckRequest, PurgeWire::readCheckRequest),
            new Entry<>(166, PurgeCheckReply.class, PurgeWire::writeCheckReply, PurgeWire::readCheckReply),
            new Entry<>(167, PurgeNotice.class, PurgeWire::writeNotice, PurgeWire::readNotice).fromLevel(PURGE_NOTICES),
            new Entry<>(312, WitnessRequest.class, PurgeWire::writeWitnessRequest, PurgeWire::readWitnessRequest)
                    .fromLevel(REGIONS),
            new Entry<>(313, WitnessReport.class, PurgeWire::writeWitnessReport, PurgeWire::readWitnessReport)
                    .fromLevel(REGIONS),
            new Entry<>(144, MovesRequest.class, TransferWire::writeMovesRequest, TransferWire::readMovesRequest),
            new Entry<>(145, MovesState.class, TransferWire::writeMovesState, TransferWire::readMovesState),
            new Entry<>(146, SealRequest.class, TransferWire::writeSealRequest, TransferWire::readSealRequest),
            new Entry<>(147, SealReply.class, TransferWire::writeSealReply, TransferWire::readSealReply),
            new Entry<>(148, TreeSumsRequest.class, TransferWire::writeSumsRequest, TransferWire::readSumsRequest),
            new Entry<>(149, TreeSums.class, TransferWire::writeTreeSums, TransferWire::readTreeSums),
            new Entry<>(150, TransferPageRequest.class, TransferWire::writePageRequest, TransferWire::readPageRequest),
            new Entry<>(151, Page.class, TransferWire::writePage, TransferWire::readPage),
            new Entry<>(152, Offer.class, TransferWire::writeOffer, TransferWire::readOffer),
            new Entry<>(153, OfferReply.class, TransferWire::writeOfferReply, TransferWire::readOfferReply),
            new Entry<>(176, Explain.class, AdminWire::writeExplain, AdminWire::readExplain),
            new Entry<>(177, ExplainReply.class, AdminWire::writeExplainReply, AdminWire::readExplainReply),
            new Entry<>(178, Scan.class, AdminWire::writeScan, AdminWire::readScan),
            new Entry<>(179, ScanReply.class, AdminWire::writeScanReply, AdminWire::readScanReply),
            new Entry<>(180, ScanNames.class, AdminWire::writeScanNames, AdminWire::readScanNames)
                    .fromLevel(COLLECTIONS),
            new Entry<>(128, CompareRoot.class, AntiEntropyWire::writeRoot, AntiEntropyWire::readRoot),
            new Entry<>(129, LeavesRequest.class, AntiEntropyWire::writeLeaves, AntiEntropyWire::readLeaves),
            new Entry<>(130, TreeNodes.class, AntiEntropyWire::writeNodes, AntiEntropyWire::readNodes),
            new Entry<>(131, LeafKeysRequest.class, AntiEntropyWire::writeKeys, AntiEntropyWire::readKeys),
            new Entry<>(132, KeyList.class, AntiEntropyWire::writeKeyList, AntiEntropyWire::readKeyList),
            new Entry<>(
                    133,
                    RecordsRequest.class,
                    AntiEntropyWire::writeRecordsRequest,
                    AntiEntropyWire::readRecordsRequest),
            new Entry<>(134, RecordList.class, AntiEntropyWire::writeRecords, AntiEntropyWire::readRecords),
            new Entry<>(192, ClockRequest.class, ClockWire::writeRequest, ClockWire::readRequest),
            new Entry<>(193, ClockReply.class, ClockWire::writeReply, ClockWire::readReply),
            new Entry<>(208, ForwardedAdminRequest.class, AdminWire::writeRequest, AdminWire::readRequest),
            new Entry<>(209, ForwardedAdminReply.class, AdminWire::writeReply, AdminWire::readReply),
            new Entry<>(224, ClusterNameRequest.class, ClusterWire::writeNameRequest, ClusterWire::readNameRequest),
            new Entry<>(225, ClusterNameReply.class, ClusterWire::writeName, ClusterWire::readName),
            new Entry<>(226, HashKeysRequest.class, ClusterWire::writeKeysRequest, ClusterWire::readKeysRequest),
            new Entry<>(227, HashKeysReply.class, ClusterWire::writeKeys, ClusterWire::readKeys),
            new Entry<>(240, AccessTokensPush.class, AccessTokenWire::writePush, AccessTokenWire::readPush),
            new Entry<>(241, AccessTokensReply.class, AccessTokenWire::writeReply, AccessTokenWire::readReply),
            new Entry<>(
                            352,
                            BackupPush.class,
                            (output, push) -> BoundedInput.writeBytes(output, push.body()),
                            input -> new BackupPush(BoundedInput.readBody(input)))
                    .fromLevel(BACKUPS),
            new Entry<>(
                            353,
                            BackupReply.class,
                            (output, reply) -> BoundedInput.writeBytes(output, reply.body()),
                            input -> new BackupReply(BoundedInput.readBody(input)))
                    .fromLevel(BACKUPS),
            new Entry<>(368, FindMessage.ScanTerms.class, FindWire::writeScan, FindWire::readScan)
                    .fromLevel(FeatureLevel.INDEXES),
            new Entry<>(
                            369,
                            FindMessage.IndexesPush.class,
                            (output, push) -> BoundedInput.writeBytes(output, push.body()),
                            input -> new FindMessage.IndexesPush(BoundedInput.readBody(input)))
                    .fromLevel(FeatureLevel.INDEXES),
            new Entry<>(
                            370,
                            FindMessage.IndexesReply.class,
                            (output, reply) -> BoundedInput.writeBytes(output, reply.body()),
                            input -> new FindMessage.IndexesReply(BoundedInput.readBody(input)))
                    .fromLevel(FeatureLevel.INDEXES),
            new Entry<>(256, Traced.class, TraceWire::write, TraceWire::read).fromLevel(TRACING),
            new Entry<>(272, Prepare.class, StrongWire::writePrepare, StrongWire::readPrepare).fromLevel(STRONG_KEYS),
            new Entry<>(273, Promise.class, StrongWire::writePromise, StrongWire::readPromise).fromLevel(STRONG_KEYS),
            new Entry<>(274, Accept.class, StrongWire::writeAccept, StrongWire::readAccept).fromLevel(STRONG_KEYS),
            new Entry<>(275, BallotRejected.class, StrongWire::writeRejected, StrongWire::readRejected)
                    .fromLevel(STRONG_KEYS),
            new Entry<>(276, VoteCheck.class, StrongWire::writeVoteCheck, StrongWire::readVoteCheck)
                    .fromLevel(STRONG_KEYS),
            new Entry<>(277, VoteCheckReply.class, StrongWire::writeCheckReply, StrongWire::readCheckReply)
                    .fromLevel(STRONG_KEYS),
            new Entry<>(278, Propose.class, StrongWire::writePropose, StrongWire::readPropose).fromLevel(STRONG_KEYS),
            new Entry<>(296, Relay.class, RelayWire::writeRelay, RelayWire::readRelay).fromLevel(REGIONS),
            new Entry<>(297, RelayAck.class, RelayWire::writeAck, RelayWire::readAck).fromLevel(REGIONS),
            new Entry<>(298, RelayRead.class, RelayWire::writeRead, RelayWire::readRead).fromLevel(REGIONS),
            new Entry<>(299, RegionCopy.class, RelayWire::writeCopy, RelayWire::readCopy).fromLevel(REGIONS),
            new Entry<>(304, RoundMessage.RoundCompare.class, RoundWire::writeCompare, RoundWire::readCompare)
                    .fromLevel(REGIONS),
            new Entry<>(305, RoundMessage.RoundOffer.class, RoundWire::writeOffer, RoundWire::readOffer)
                    .fromLevel(REGIONS),
            new Entry<>(306, RoundMessage.RoundRecords.class, RoundWire::writeRecords, RoundWire::readRecords)
                    .fromLevel(REGIONS),
            new Entry<>(307, RoundMessage.RoundEnd.class, RoundWire::writeEnd, RoundWire::readEnd).fromLevel(REGIONS),
            new Entry<>(308, RoundMessage.RoundAck.class, RoundWire::writeAck, RoundWire::readAck).fromLevel(REGIONS),
            new Entry<>(309, RoundMessage.MarkDue.class, RoundWire::writeDue, RoundWire::readDue).fromLevel(REGIONS),
            new Entry<>(310, RoundMessage.LagRequest.class, RoundWire::writeRequest, RoundWire::readRequest)
                    .fromLevel(REGIONS),
            new Entry<>(311, RoundMessage.LagReport.class, RoundWire::writeReport, RoundWire::readReport)
                    .fromLevel(REGIONS),
            new Entry<>(320, ListAtHome.class, StrongWire::writeList, StrongWire::readList).fromLevel(STRONG_KEYS),
            new Entry<>(321, TakeoverRequest.class, StrongWire::writeTakeover, StrongWire::readTakeover)
                    .fromLevel(STRONG_KEYS),
            new Entry<>(322, TakeoverReply.class, StrongWire::writeTakeoverReply, StrongWire::readTakeoverReply)
                    .fromLevel(STRONG_KEYS),
            new Entry<>(336, WatchMessage.Subscribe.class, WatchWire::writeSubscribe, WatchWire::readSubscribe)
                    .fromLevel(WAKE_UPS),
            new Entry<>(337, WatchMessage.Wake.class, WatchWire::writeWake, WatchWire::readWake).fromLevel(WAKE_UPS),
            new Entry<>(338, WatchMessage.JoinQueue.class, WatchWire::writeJoin, WatchWire::readJoin)
                    .fromLevel(WAKE_UPS),
            new Entry<>(339, WatchMessage.QueuePlace.class, WatchWire::writePlace, WatchWire::readPlace)
                    .fromLevel(WAKE_UPS),
            new Entry<>(340, WatchMessage.LeaveQueue.class, WatchWire::writeLeave, WatchWire::readLeave)
                    .fromLevel(WAKE_UPS),
            new Entry<>(341, WatchMessage.WatchAck.class, (output, ack) -> {}, input -> new WatchMessage.WatchAck())
                    .fromLevel(WAKE_UPS),
            new Entry<>(288, NoticeRequest.class, FeedWire::writeRequest, FeedWire::readRequest)
                    .fromLevel(CHANGE_FEEDS),
            new Entry<>(289, Notices.class, FeedWire::writeNotices, FeedWire::readNotices).fromLevel(CHANGE_FEEDS),
            new Entry<>(290, VersionCheckRequest.class, FeedWire::writeVersionCheck, FeedWire::readVersionCheck)
                    .fromLevel(CHANGE_FEEDS),
            new Entry<>(291, VersionCheckReply.class, FeedWire::writeCheckReply, FeedWire::readCheckReply)
                    .fromLevel(CHANGE_FEEDS),
            new Entry<>(292, DurableRead.class, FeedWire::writeDurableRead, FeedWire::readDurableRead)
                    .fromLevel(CHANGE_FEEDS));

    private static final Map<Class<?>, Integer> LEVELS =
            ENTRIES.stream().collect(Collectors.toMap(Entry::type, Entry::level));

    private MessageRegistry() {}

    /** Whether a node may send this type of message in a cluster at the given feature level. */
    public static boolean maySend(Class<? extends Message> type, FeatureLevel level) {
        return level.number() >= Invariants.checkNotNull(LEVELS.get(type), "the message type is not registered");
    }
}

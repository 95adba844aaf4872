package io.gramme.node.cluster.transport.kryo;

import io.gramme.node.base.traces.TraceContext;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensPush;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensReply;
import io.gramme.node.cluster.transport.AdminMessage.Explain;
import io.gramme.node.cluster.transport.AdminMessage.ExplainReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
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
import io.gramme.node.cluster.transport.FeedMessage;
import io.gramme.node.cluster.transport.FindMessage;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.GossipMessage.PushPull;
import io.gramme.node.cluster.transport.GossipMessage.PushPullReply;
import io.gramme.node.cluster.transport.GossipMessage.TcpPing;
import io.gramme.node.cluster.transport.GossipMessage.TcpPong;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeNotice;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Refusal.StaleRing;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterReply;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadUnreadable;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.node.cluster.transport.RingMessage.RingBody;
import io.gramme.node.cluster.transport.RingMessage.RingPull;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.TraceMessage.Traced;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.TransferMessage.OwnerVerification;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.SealReply;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
import io.gramme.node.cluster.transport.WatchMessage;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;

/** One message of each type, with values that show each field's width and order. */
final class MessageSamples {
    private static final ReplicaSetVersion SET_VERSION = new ReplicaSetVersion(new Epoch(2, 9), new Epoch(2, 4));
    private static final StrongBallot BALLOT = new StrongBallot(StrongBallot.packReplicaSetsId(2, 4), 5, 3, -1);

    static final List<Message> ALL = List.of(
            new ReplicaWrite(
                    1234,
                    ReplicaSetVersion.exactly(new Epoch(2, 300)),
                    WriteKind.HINT_DELIVERY,
                    new int[] {0, 4095},
                    2,
                    true,
                    Key.of("carts", "anna"),
                    ValueBytes.of(bytes("record"))),
            new WriteAck(WriteStatus.STORED, true),
            new ReplicaRead(4095, ReplicaSetVersion.exactly(new Epoch(1, 1)), ReadMode.DIGEST, Key.of("b", "k")),
            new ReadRecord(new int[] {}, bytes("record")),
            new ReadDigest(new int[] {3}, 0x0123456789abcdefL, 70_000, -2),
            new ReadAbsent(false),
            new ReadUnreadable(true),
            new ReplicaMessage.PreparedRead(
                    new ReadAbsent(false),
                    List.of(ReplicaMessage.RequestState.NEW, ReplicaMessage.RequestState.APPLIED)),
            new Forward(7, bytes("operation")),
            new ForwardReply(bytes("result")),
            new StaleRing(new Epoch(1, 9), bytes("delta")),
            new NotServed(Reason.OVERLOADED, 250),
            new RingPull(Epoch.NONE),
            new RingBody(new Epoch(1, 9), bytes("ring")),
            new RegisterRequest(bytes("prepare")),
            new RegisterReply(bytes("promise")),
            new PushPull(bytes("state")),
            new PushPullReply(bytes("")),
            new TcpPing(5),
            new TcpPong(5, new Hello.ProcessId(new NodeId(1, 2), 3, 4)),
            new SettingsPush(bytes("settings")),
            new SettingsReply(bytes("newer")),
            new PurgePrepare(
                    4095, new Epoch(1, 9), List.of(new PurgeItem(Key.of("b", "k"), 0x0123456789abcdefL, false))),
            new PurgeApply(
                    7,
                    new Epoch(1, 9),
                    List.of(new PurgeItem(Key.of("b", "k"), -2, false), new PurgeItem(Key.of("b", "l"), 3, true))),
            new PurgeItemStates(
                    List.of(PurgeItemState.SAME, PurgeItemState.PURGED, PurgeItemState.OTHER, PurgeItemState.NOT_NOW)),
            new LeftoversRequest(300, new Epoch(2, 1)),
            new LeftoversReport(true, false),
            new PurgeCheckRequest(
                    9,
                    new Epoch(1, 2),
                    List.of(
                            new PurgeCheckItem(Key.of("b", "k"), -1, 1L << 50, new byte[0]),
                            new PurgeCheckItem(Key.of("b", "l"), 2, 3, bytes("dots")))),
            new PurgeNotice(9, new Epoch(1, 2), List.of(new PurgedKey(Key.of("b", "k"), -1, new byte[] {1, 0, 7}))),
            new WitnessRequest(9, new Epoch(1, 2), true),
            new WitnessReport(CopyState.CHECKED, 1_024, true),
            new PurgeCheckReply(List.of(
                    PurgeCheckResult.KNOWN,
                    PurgeCheckResult.OTHER,
                    PurgeCheckResult.PURGED,
                    PurgeCheckResult.NEW,
                    PurgeCheckResult.BEHIND_HORIZON,
                    PurgeCheckResult.NOT_NOW)),
            new MovesRequest(),
            new MovesState(
                    new Epoch(1, 7),
                    true,
                    1L << 40,
                    List.of(new VerifiedCopy(3, 7, List.of(new OwnerVerification(1, 2, 0)))),
                    List.of(new SourceState(4, 7, 2, 1, true))),
            new SealRequest(List.of(new SourceState(4, 7, 2, 1, false))),
            new SealReply(List.of(4)),
            new TreeSumsRequest(4, new Epoch(1, 7), TreeSumsRequest.ALL_BRANCHES),
            new TreeSums(2, 1, bytes("sums")),
            new TransferPageRequest(4, new Epoch(1, 7), PageKind.DIGESTS, 9, Key.of("b", "k"), 65_536),
            new Page(List.of(new PageEntry(Key.of("b", "k"), 5, bytes("record"))), true),
            new Offer(4, new Epoch(1, 7), List.of(new PageEntry(Key.of("b", "k"), 5, bytes("")))),
            new OfferReply(List.of(0)),
            new Explain(9, Key.of("b", "k")),
            new ExplainReply(bytes("account")),
            new Scan(9, -2, 1_000, bytes("b"), bytes("pre")),
            new ScanNames(9, ReplicaSetVersion.exactly(new Epoch(1, 2)), bytes("a"), bytes("z"), true, 50, true),
            new ScanReply(bytes("page")),
            new AntiEntropyMessage.CompareRoot(7, new Epoch(1, 9), bytes("sum-and-cnt.")),
            new AntiEntropyMessage.LeavesRequest(7, new Epoch(1, 9), new int[] {0, 1, 300, 4095}),
            new AntiEntropyMessage.TreeNodes(bytes("sum-and-cnt.sum-and-cnt.")),
            new AntiEntropyMessage.LeafKeysRequest(7, new Epoch(1, 9), new int[] {5}, true, -3),
            new AntiEntropyMessage.KeyList(new long[] {1, -2}, new long[] {3, 4}, false),
            new AntiEntropyMessage.RecordsRequest(7, new Epoch(1, 9), new long[] {1, -2}),
            new AntiEntropyMessage.RecordList(
                    List.of(new AntiEntropyMessage.KeyedRecord(Key.of("carts", "anna"), bytes("record"))), 2, 1),
            new StrongMessage.Prepare(7, SET_VERSION, BALLOT, Key.of("b", "k").strong()),
            new StrongMessage.Promise(true, 1L << 56, bytes("record")),
            new StrongMessage.Accept(7, SET_VERSION, Key.of("b", "k").strong(), bytes("record"), true),
            new StrongMessage.BallotRejected(BALLOT),
            new StrongMessage.VoteCheck(7, SET_VERSION, Key.of("b", "k").strong(), -2),
            new StrongMessage.VoteCheckReply(true),
            new StrongMessage.Propose(7, SET_VERSION, Key.of("b", "k").strong(), bytes("proposal"), true),
            new RoundMessage.RoundCompare(new AntiEntropyMessage.LeavesRequest(9, new Epoch(1, 2), new int[] {3, 70})),
            new RoundMessage.RoundOffer(
                    9, new Epoch(1, 2), List.of(new AntiEntropyMessage.KeyedRecord(Key.of("b", "k"), bytes("o")))),
            new RoundMessage.RoundRecords(
                    9, new Epoch(1, 2), List.of(new AntiEntropyMessage.KeyedRecord(Key.of("b", "k"), bytes("r")))),
            new RoundMessage.RoundEnd(9, new Epoch(1, 2)),
            new RoundMessage.RoundAck(3),
            new RoundMessage.MarkDue(9, new Epoch(1, 2), 1, 60_000),
            new RoundMessage.LagRequest(),
            new RoundMessage.LagReport(
                    new Epoch(1, 2), -5, true, List.of(new RoundMessage.Lag(1, 200, true, BitSet.valueOf(new byte[] {
                        5, 1
                    })))),
            new StrongMessage.ListAtHome(bytes("list")),
            new StrongMessage.TakeoverRequest(new Epoch(2, 9)),
            new StrongMessage.TakeoverReply(new byte[] {5}),
            new WatchMessage.Subscribe(7, Key.of("b", "k")),
            new WatchMessage.Wake(7, Key.of("b", "k"), 9),
            new WatchMessage.WatchAck(),
            new WatchMessage.JoinQueue(7, Key.of("b", "k"), 9),
            new WatchMessage.QueuePlace(9, true),
            new WatchMessage.LeaveQueue(7, Key.of("b", "k"), 9, true),
            new FeedMessage.NoticeRequest(
                    bytes("b"), bytes("k"), 4, 8, new FeedMessage.FeedPosition(1, 300, 200), 2_500, false),
            new FeedMessage.Notices(
                    List.of(
                            new FeedMessage.Notice(Key.of("b", "k"), -2, CausalContext.of(new Dot(5, 6), 7), 100),
                            new FeedMessage.Notice(Key.of("b", "k").item("s"), 3, null, 20)),
                    FeedMessage.FeedPosition.at(1, 400),
                    500,
                    12,
                    1_000,
                    60_000),
            new FeedMessage.VersionCheckRequest(7, Key.of("b", "k"), -2),
            new FeedMessage.VersionCheckReply(true),
            new RelayMessage.Relay(7, SET_VERSION, new RequestedQuorum(3, null), Key.of("b", "k"), new byte[] {1, 2}),
            new RelayMessage.RelayAck(true),
            new RelayMessage.RelayRead(
                    7, SET_VERSION, new RequestedQuorum(null, 0), true, 9, Key.of("b", "k"), new byte[] {3}),
            new RelayMessage.RegionCopy(RelayMessage.CopyStatus.DIFFERENT, new byte[] {1, 2}),
            new FeedMessage.DurableRead(new ReplicaRead(7, SET_VERSION, ReadMode.FULL, Key.of("b", "k"))),
            new ClockRequest(),
            new ClockReply(0x0123456789L),
            new ForwardedAdminRequest(bytes("head"), bytes("body")),
            new ForwardedAdminReply(bytes("head"), bytes("body")),
            new ClusterNameRequest("shop"),
            new ClusterNameReply("shop"),
            new HashKeysRequest(),
            new HashKeysReply(bytes("0123456789abcdef0123456789abcdef")),
            new AccessTokensPush(bytes("tokens")),
            new AccessTokensReply(bytes("more")),
            new BackupPush(bytes("backup")),
            new BackupReply(bytes("backup")),
            new FindMessage.ScanTerms(
                    7,
                    BitSet.valueOf(new long[] {0x180}),
                    new ReplicaSetVersion(new Epoch(1, 9), new Epoch(1, 2)),
                    0x0123456789abcdefL,
                    new FindMessage.Bounds(bytes("a"), bytes("z"), true),
                    50,
                    1_000),
            new FindMessage.IndexesPush(bytes("indexes")),
            new FindMessage.IndexesReply(bytes("more")),
            new Traced(
                    new TraceContext(0x4bf92f3577b34da6L, 0xa3ce929d0e0e4736L, 0xf067aa0ba902b7L, true),
                    new Forward(7, bytes("operation"))));

    private MessageSamples() {}

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

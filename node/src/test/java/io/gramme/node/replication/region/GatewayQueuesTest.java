package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RegionFixture;
import io.gramme.node.base.metrics.RegionMetrics;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bounds of a gateway's queues, while nothing is taken from them. */
class GatewayQueuesTest {
    private final List<Refusal> refusals = new ArrayList<>();
    private final Responder responder = new Responder() {
        @Override
        public NodeId from() {
            throw new AssertionError("the queues do not depend on the sender");
        }

        @Override
        public long arrivalNanos() {
            return 0;
        }

        @Override
        public long deadlineNanos() {
            return 0;
        }

        @Override
        public void reply(Reply reply) {
            throw new AssertionError("nothing was stored, but the gateway replied " + reply);
        }

        @Override
        public void refuse(Refusal refusal) {
            refusals.add(refusal);
        }
    };

    private static RegionPorts stalledPorts() {
        Timers stoppedTimers = (delayMillis, task) -> () -> {};
        ClusterViews views =
                RegionFixture.bootstrap("eu:1", Duration.ofMillis(100)).node(0).views(0);
        return new RegionPorts(null, stoppedTimers, null, views, null, RegionMetrics.NONE);
    }

    @Test
    void postponesBatchesBeyondTheByteLimit() {
        IncomingRecords incoming = new IncomingRecords(stalledPorts(), null);
        List<KeyedRecord> batch = List.of(new KeyedRecord(Key.of("b", "k"), new byte[1 << 20]));

        for (long i = 0; i <= IncomingRecords.MAX_QUEUED_BYTES >> 20; i++) {
            incoming.add(batch, WriteKind.ANTI_ENTROPY, responder);
        }

        assertThat(refusals).containsExactly(new NotServed(Refusal.Reason.BUSY));
    }

    @Test
    void postponesConfirmationsBeyondThePerPartitionLimit() {
        PushConfirmations confirmations = new PushConfirmations(stalledPorts(), null);
        confirmations.stop();

        for (int i = 0; i <= PushConfirmations.MAX_WAITING; i++) {
            confirmations.add(3, responder);
        }

        assertThat(refusals).containsExactly(new NotServed(Refusal.Reason.BUSY));
    }
}

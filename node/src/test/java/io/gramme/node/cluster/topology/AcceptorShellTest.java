package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.register.AcceptorState;
import io.gramme.node.cluster.register.Ballot;
import io.gramme.node.cluster.register.RegisterId;
import io.gramme.node.cluster.register.Reply;
import io.gramme.node.cluster.register.Request;
import io.gramme.node.cluster.register.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** CASPaxos §2.2: the state on which an acceptor's reply is based survives a crash. */
class AcceptorShellTest {
    private static final RegisterId ID = new RegisterId(1, 2, 1, 5);
    private static final Ballot BALLOT = new Ballot(7, 3, 99);

    @Test
    void repliesOnlyAfterItsStateIsDurable() throws Exception {
        SimLoop loop = new SimLoop();
        SimFiles files = SimFiles.empty();
        List<String> fatalFaults = new ArrayList<>();
        CellWriter writer = new CellWriter(
                new DurableCell(files, "", "register"),
                "the register",
                new SimExecutor(loop, "disk"),
                new SimExecutor(loop, "control"),
                (message, cause) -> fatalFaults.add(message));
        AcceptorShell acceptor = new AcceptorShell(AcceptorState.EMPTY, writer);
        List<Reply> replies = new ArrayList<>();

        acceptor.handle(new Request.Prepare(ID, BALLOT), true, replies::add);
        assertThat(replies).as("before the disk was written").isEmpty();
        acceptor.handle(new Request.Accept(ID, BALLOT, Value.of(new byte[] {1})), true, replies::add);
        loop.runUntilIdle(100);
        assertThat(replies).hasSize(2);
        assertThat(fatalFaults).isEmpty();

        SimFiles afterCrash = files.crash(new Crash.SyncedOnly());
        AcceptorState recovered = AcceptorShell.read(new DurableCell(afterCrash, "", "register"));
        assertThat(recovered.undecidedRegisters().get(ID)).isNotNull();
        assertThat(recovered.undecidedRegisters().get(ID).promised()).isEqualTo(BALLOT);
        assertThat(recovered.undecidedRegisters().get(ID).accepted()).isNotNull();
    }
}

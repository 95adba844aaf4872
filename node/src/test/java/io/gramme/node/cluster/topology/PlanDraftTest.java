package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlanDraftTest {
    @Test
    void warnsIfAPlanUsesOneOfTheLastNodeIndices() {
        assertThat(warnings(2_998, new Edit.Join(node(2)))).isEmpty();
        assertThat(warnings(2_999, new Edit.Join(node(2))))
                .singleElement()
                .asString()
                .startsWith("3000 of the cluster's 4096 node indices");
        assertThat(warnings(3_500, new Edit.SetWeight(0, 50))).isEmpty();
    }

    @Test
    void namesTheLostMembersThatStillNeedAReplacement() {
        ChangeResult bootstrap =
                InitialRing.create(RingShape.of(new ClusterId(1, 2), 16, 3), List.of(node(1), node(2), node(3)));
        Ring first = ((ChangeResult.Changed) bootstrap).next();
        Ring ring = ((ChangeResult.Changed) Recovery.recover(first, Set.of(1, 2), Set.of(1, 2))).next();
        PlanDraft.Valid draft = (PlanDraft.Valid) PlanDraft.of(ring, List.of(new Edit.Replace(1, node(4))));

        assertThat(draft.view(List.of(), new SizeEstimates(Map.of(), Map.of(), 1, 1))
                        .warnings())
                .anyMatch(warning -> warning.contains("also replace n3,"));
    }

    private static List<String> warnings(int usedIndices, Edit edit) {
        ChangeResult bootstrap = InitialRing.create(RingShape.of(new ClusterId(1, 2), 16, 1), List.of(node(1)));
        Ring first = ((ChangeResult.Changed) bootstrap).next();
        Ring ring = new Ring(
                first.shape(),
                first.epoch(),
                first.members().withNextIndex(usedIndices),
                first.ownership(),
                first.voters(),
                first.level());
        PlanDraft.Valid draft = (PlanDraft.Valid) PlanDraft.of(ring, List.of(edit));
        return draft.view(List.of(), new SizeEstimates(Map.of(), Map.of(), 1, 1))
                .warnings();
    }

    private static JoiningNode node(int number) {
        String name = "n" + number;
        return new JoiningNode(
                new NodeId(0, number), name, "a", 100, new Addresses(name + ":7070", name + ":7071", name + ":7072"));
    }
}

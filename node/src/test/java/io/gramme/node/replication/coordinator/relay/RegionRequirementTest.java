package io.gramme.node.replication.coordinator.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.ring.Epoch;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.Ownership;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionRequirementTest {
    private static Regions regions(RegionState... others) {
        Ownership ownership = Ownership.initial(OwnerTable.empty(1), Epoch.FIRST);
        List<Region> all = new ArrayList<>(List.of(new Region(0, "r0", RegionState.SERVING, 1, 3, 3, ownership)));
        for (RegionState state : others) {
            all.add(new Region(all.size(), "r" + all.size(), state, 1, 3, 3, ownership));
        }
        return new Regions(all, 0, 0, all.size());
    }

    @Test
    void aLeavingRegionDoesNotCompleteTheMajorityOfAWrite() {
        Regions regions = regions(RegionState.SERVING, RegionState.LEAVING);
        RegionRequirement write = RegionRequirement.ofWrite(regions, RegionQuorum.MAJORITY);

        assertThat(write.isMetBy(region -> region == 2)).isFalse();
        assertThat(write.isMetBy(region -> region == 1)).isTrue();
    }

    @Test
    void theMajoritiesOfAReadAndAWriteOverlapWhileARegionFillsOrLeaves() {
        for (RegionState last : RegionState.values()) {
            for (int others = 1; others < Regions.MAX; others++) {
                RegionState[] states = new RegionState[others];
                Arrays.fill(states, RegionState.SERVING);
                states[others - 1] = last;
                RegionRequirement read = RegionRequirement.ofRead(regions(states), RegionQuorum.MAJORITY);
                RegionRequirement write = RegionRequirement.ofWrite(regions(states), RegionQuorum.MAJORITY);

                assertThat(read.counted()).containsAll(write.counted());
                assertThat((read.needed() + 1) + (write.needed() + 1))
                        .isGreaterThan(read.counted().size() + 1);
            }
        }
    }
}

package io.gramme.node.replication.repair;

import io.gramme.node.replication.repair.ExchangeCost.Cost;

/** {@code ./chaos/run exchanges}: prints the anti-entropy traffic between two owners of a million keys. */
public final class AntiEntropyFigures {
    private AntiEntropyFigures() {}

    public static void main(String[] args) {
        System.out.println("| differing keys | messages | bytes without the records | bytes of records |");
        System.out.println("|---|---|---|---|");
        for (int differingKeys : new int[] {0, 1, 1_000}) {
            // A single key is the case of ExchangeCostTest.
            boolean single = differingKeys == 1;
            ExchangeCost owners = new ExchangeCost(1, 1_000_000, "v", false, 0);
            for (int i = 0; i < differingKeys; i++) {
                owners.change(i % 2, single ? 4_711 : i * 7, RepairFixture.record(2, 1, "other"));
            }
            Cost cost = owners.exchange(single ? 1 : 0, 0);
            System.out.printf(
                    "| %,d | %,d | %,d | %,d |%n",
                    differingKeys, cost.messages(), cost.overheadBytes(), cost.recordBytes());
        }
    }
}

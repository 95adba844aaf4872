package io.gramme.node.store.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PartitionTreeTest {
    private final PartitionTree tree = PartitionTree.standalone(32, new TreeKey(3, 4));

    /** Removing a key that the tree never counted must not break callers that read its key count. */
    @Test
    void aTreeWithMoreRemovalsThanInsertionsCountsNoKeys() {
        tree.remove(7, 11, 13);
        assertThat(tree.keyCount()).isZero();
        assertThat(tree.isEmpty()).isFalse();
        tree.add(7, 11, 13);
        assertThat(tree.keyCount()).isZero();
        assertThat(tree.isEmpty()).isTrue();
        tree.add(8, 17, 19);
        assertThat(tree.keyCount()).isOne();
    }
}

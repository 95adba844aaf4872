package io.gramme.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.history.CheckResult.Linearizable;
import io.gramme.history.CheckResult.NotLinearizable;
import io.gramme.history.CheckResult.Undecided;
import io.gramme.history.RegisterAction.CompareAndSet;
import io.gramme.history.RegisterAction.Read;
import io.gramme.history.RegisterAction.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
    private static final long PENDING = Operation.PENDING;
    private final List<Operation<RegisterAction>> history = new ArrayList<>();

    private LinearizabilityTest given(long start, long end, RegisterAction action) {
        return given("k", start, end, action);
    }

    private LinearizabilityTest given(String key, long start, long end, RegisterAction action) {
        history.add(new Operation<>(key, "c" + history.size(), action, start, end));
        return this;
    }

    private void assertLinearizable() {
        assertThat(Linearizability.check(new RegisterModel(), history)).isEqualTo(new Linearizable());
    }

    private NotLinearizable assertNotLinearizable() {
        CheckResult result = Linearizability.check(new RegisterModel(), history);
        assertThat(result).isInstanceOf(NotLinearizable.class);
        return (NotLinearizable) result;
    }

    @Test
    void acceptsAnEmptyHistory() {
        assertLinearizable();
    }

    @Test
    void acceptsAReadOfAnEarlierWrite() {
        given(0, 1, new Read(null))
                .given(2, 3, new Write("a"))
                .given(4, 5, new Read("a"))
                .assertLinearizable();
    }

    @Test
    void rejectsAStaleRead() {
        NotLinearizable result = given(0, 1, new Write("a"))
                .given(2, 3, new Write("b"))
                .given(4, 5, new Read("a"))
                .assertNotLinearizable();
        assertThat(result.longestOrder()).isEqualTo(history.subList(0, 2));
        assertThat(result.unexplained()).isEqualTo(history.subList(2, 3));
        assertThat(result.toString()).contains("key k").contains("Read[value=a]");
    }

    @Test
    void rejectsAReadOfAnUnwrittenValue() {
        given(0, 9, new Write("a")).given(1, 2, new Read("b")).assertNotLinearizable();
    }

    @Test
    void aReadDuringAWriteMaySeeTheOldOrTheNewValue() {
        given(0, 1, new Write("a"))
                .given(2, 9, new Write("b"))
                .given(3, 4, new Read("a"))
                .given(5, 6, new Read("b"))
                .assertLinearizable();
    }

    @Test
    void aReadMayNotBeOlderThanAnEarlierRead() {
        given(0, 1, new Write("a"))
                .given(2, 9, new Write("b"))
                .given(3, 4, new Read("b"))
                .given(5, 6, new Read("a"))
                .assertNotLinearizable();
    }

    @Test
    void twoReadersMayNotSeeTwoWritesInDifferentOrders() {
        given(0, 9, new Write("a"))
                .given(0, 9, new Write("b"))
                .given(10, 11, new Read("a"))
                .given(12, 13, new Read("b"))
                .assertNotLinearizable();
    }

    @Test
    void aPendingWriteMayTakeEffectLateOrNever() {
        given(0, 1, new Write("a"))
                .given(2, PENDING, new Write("b"))
                .given(3, 4, new Read("a"))
                .given(50, 60, new Read("b"))
                .assertLinearizable();
        given(70, 80, new Read("b")).assertLinearizable();
        given(90, 91, new Read("a")).assertNotLinearizable();
    }

    @Test
    void aPendingWriteMayNotTakeEffectBeforeItsInvocation() {
        given(0, 1, new Read("a")).given(2, PENDING, new Write("a")).assertNotLinearizable();
    }

    @Test
    void onlyOneOfTwoSwapsOfTheSameValueSucceeds() {
        given(0, 1, new Write("a"))
                .given(2, 9, new CompareAndSet("a", "b", true))
                .given(2, 9, new CompareAndSet("a", "c", false))
                .given(10, 11, new Read("b"))
                .assertLinearizable();
        history.clear();
        given(0, 1, new Write("a"))
                .given(2, 9, new CompareAndSet("a", "b", true))
                .given(2, 9, new CompareAndSet("a", "c", true))
                .assertNotLinearizable();
    }

    @Test
    void aFailedSwapMustHaveSeenAnotherValue() {
        given(0, 1, new Write("a"))
                .given(2, 3, new CompareAndSet("a", "b", false))
                .assertNotLinearizable();
    }

    @Test
    void operationsWithEqualTimestampsAreConcurrent() {
        given(0, 5, new Write("a")).given(5, 6, new Read(null)).assertLinearizable();
        given(7, 8, new Read(null)).assertNotLinearizable();
    }

    @Test
    void keysAreIndependent() {
        given("x", 0, 1, new Write("a"))
                .given("y", 2, 3, new Write("b"))
                .given("x", 4, 5, new Read("a"))
                .assertLinearizable();
        assertThat(given("y", 6, 7, new Read("a")).assertNotLinearizable().key())
                .isEqualTo("y");
    }

    @Test
    void agreesWithBruteForce() {
        int linearizableCount = 0;
        BruteForce<RegisterModel.State, RegisterAction> bruteForce = new BruteForce<>(new RegisterModel());
        for (long seed = 0; seed < 20_000; seed++) {
            List<Operation<RegisterAction>> operations =
                    new RandomHistory(seed).withRandomResponses(1 + (int) (seed % 7));
            boolean expected = bruteForce.isLinearizable(operations);
            assertThat(Linearizability.check(new RegisterModel(), operations) instanceof Linearizable)
                    .as("seed %d: %s", seed, operations)
                    .isEqualTo(expected);
            linearizableCount += expected ? 1 : 0;
        }
        assertThat(linearizableCount)
                .as("linearizable histories among the random ones")
                .isBetween(2_000, 18_000);
    }

    @Test
    void acceptsLongCorrectHistoriesAndFindsOneWrongResponse() {
        for (long seed = 0; seed < 30; seed++) {
            List<Operation<RegisterAction>> operations = new RandomHistory(seed).withCorrectResponses(300, 6);
            assertThat(Linearizability.check(new RegisterModel(), operations))
                    .as("seed %d", seed)
                    .isEqualTo(new Linearizable());
            int corruptedIndex = new SplittableRandom(seed).nextInt(operations.size());
            Operation<RegisterAction> original = operations.get(corruptedIndex);
            operations.set(
                    corruptedIndex,
                    new Operation<>(
                            "k", original.client(), new Read("never written"), original.start(), original.start() + 1));
            assertThat(Linearizability.check(new RegisterModel(), operations))
                    .as("seed %d", seed)
                    .isInstanceOf(NotLinearizable.class);
        }
    }

    @Test
    void returnsUndecidedAtTheSearchLimit() {
        for (int i = 0; i < 24; i++) {
            given(0, 100, new Write("v" + i));
        }
        given(0, 100, new Read("never written"));
        assertThat(Linearizability.check(new RegisterModel(), history, 10_000)).isInstanceOf(Undecided.class);
    }
}

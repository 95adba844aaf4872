package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeWindowTest {
    private final NodeWindow window = new NodeWindow(8);

    private int fill() {
        int acquired = 0;
        for (; window.hasRoom(); acquired++) {
            window.acquire();
        }
        return acquired;
    }

    @Test
    void admitsOneRequestLessThanWasInFlightAtARefusal() {
        window.acquire();
        window.acquire();
        window.acquire();

        window.release(true);
        window.release(false);
        window.release(false);

        assertThat(fill()).isEqualTo(2);
    }

    @Test
    void keepsOneSlotAndRecoversUpToItsMaximum() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(window.hasRoom()).isTrue();
            window.acquire();
            window.release(i < 20);
        }

        assertThat(fill()).isEqualTo(8);
    }
}

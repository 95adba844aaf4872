package io.gramme.common.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HostSyntaxTest {
    @Test
    void acceptsNamesAddressesAndContainerIdsOfOnlyDigits() {
        assertThat(List.of("n1.example.org", "10.0.0.3", "::1", "123456789012")).allMatch(HostSyntax::isValid);
    }

    @Test
    void rejectsMalformedAddresses() {
        assertThat(List.of("10.0.0.300", "10.0.0.3.4", "10..0.3", "1:2:3")).noneMatch(HostSyntax::isValid);
    }
}

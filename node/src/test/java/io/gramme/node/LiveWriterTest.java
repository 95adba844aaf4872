package io.gramme.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Reservation;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps {@link RecordStore} the only writer of live data. ArchUnit cannot see the arguments of a call, so a method that
 * writes directly to {@link Storage} must name its space as a constant other than {@code LIVE}, and use no other space.
 */
@Tag("full")
class LiveWriterTest {
    private static final Set<String> OTHER_SPACES = Set.of("HINT", "RETIRED", "LEDGER");

    @Test
    void onlyTheStoragePackageWritesLiveDataDirectly() {
        JavaClasses nodeClasses = new ClassFileImporter()
                .withImportOption(location -> !location.contains("test-classes"))
                .withImportOption(location -> !location.contains("/store/storage/"))
                .importPackages("io.gramme.node");
        assertThat(directWriters(nodeClasses))
                .as("methods that must write through RecordStore")
                .isEmpty();
    }

    @Test
    void detectsALiveSpaceAndASpaceThatIsNotAConstant() {
        assertThat(directWriters(new ClassFileImporter().importClasses(Samples.class)))
                .containsExactlyInAnyOrder("Samples.live", "Samples.field", "Samples.parameter");
    }

    private static List<String> directWriters(JavaClasses classes) {
        return classes.stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(method -> method.getAccessesFromSelf().stream().anyMatch(LiveWriterTest::isWrite))
                .filter(method -> !usesOnlyOtherSpaces(method))
                .map(method -> method.getOwner().getSimpleName() + "." + method.getName())
                .toList();
    }

    private static boolean isWrite(JavaAccess<?> access) {
        return Set.of("write", "remove").contains(access.getName())
                && access.getTargetOwner().isAssignableTo(Storage.class);
    }

    private static boolean usesOnlyOtherSpaces(JavaCodeUnit method) {
        List<String> spaces = method.getFieldAccesses().stream()
                .filter(access -> access.getTarget().getRawType().isEquivalentTo(KeySpace.class))
                .map(JavaAccess::getName)
                .toList();
        return !spaces.isEmpty()
                && OTHER_SPACES.containsAll(spaces)
                && method.getRawParameterTypes().stream().noneMatch(type -> type.isEquivalentTo(KeySpace.class));
    }

    record Samples(Storage storage, Reservation reservation, Key key, KeySpace space) {
        void hint() {
            storage.remove(reservation, KeySpace.HINT, key, durability -> {});
        }

        void live(Storage.Entry entry) {
            storage.write(reservation, KeySpace.LIVE, key, entry, durability -> {});
        }

        void field() {
            storage.remove(reservation, space, key, durability -> {});
        }

        void parameter(KeySpace other) {
            storage.remove(reservation, other, key, durability -> {});
        }
    }
}

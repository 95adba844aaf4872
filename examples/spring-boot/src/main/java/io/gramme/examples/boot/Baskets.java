package io.gramme.examples.boot;

import io.gramme.client.Documents;
import io.gramme.client.GrammeClient;
import io.gramme.client.Patch;
import io.gramme.client.WriteOptions;
import jakarta.servlet.http.HttpSession;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/**
 * Stores each basket as a document, so concurrent requests for different items do not conflict. The session holds only
 * its key. Needs {@code gramme bucket set baskets siblings=merge}.
 */
@RestController
class Baskets {
    private static final String KEY_ATTRIBUTE = "basket";
    private static final WriteOptions EXPIRING = WriteOptions.defaults().withTtl(Duration.ofDays(30));

    private final Documents<String, Basket> baskets;

    record Basket(Map<String, Integer> items) {}

    Baskets(GrammeClient gramme) {
        this.baskets = gramme.documents("baskets", Basket.class);
    }

    @PutMapping("/basket/{item}/{number}")
    void put(@PathVariable String item, @PathVariable int number, HttpSession session) {
        if (number < 0) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "a quantity is 0 or more, not " + number);
        }
        baskets.patch(keyOf(session), Patch.set(Patch.path("items", item), number), EXPIRING);
    }

    @GetMapping("/basket")
    Map<String, Integer> items(HttpSession session) {
        return Optional.ofNullable((String) session.getAttribute(KEY_ATTRIBUTE))
                .flatMap(baskets::get)
                .map(basket -> basket.value().items())
                .orElse(Map.of());
    }

    /**
     * The key is a hash of the session's id, which is a secret, so that concurrent first requests choose the same one.
     * It is stored because a login changes the id.
     */
    private static String keyOf(HttpSession session) {
        String key = (String) session.getAttribute(KEY_ATTRIBUTE);
        if (key == null) {
            key = UUID.nameUUIDFromBytes(session.getId().getBytes(StandardCharsets.UTF_8))
                    .toString();
            session.setAttribute(KEY_ATTRIBUTE, key);
        }
        return key;
    }
}

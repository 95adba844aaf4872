package io.gramme.examples.boot;

import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;

/** Simulates a slow external price service. All instances share its results, which are cached for ten minutes. */
@Service
public class Prices {
    private final AtomicInteger asked = new AtomicInteger();

    @Cacheable(cacheNames = "prices", sync = true)
    public Price of(String item) {
        asked.incrementAndGet();
        return item.equals("nothing") ? null : new Price(item, 100 * item.length());
    }

    @CacheEvict(cacheNames = "prices", allEntries = true)
    public void forget() {}

    public int asked() {
        return asked.get();
    }
}

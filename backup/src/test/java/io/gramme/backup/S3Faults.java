package io.gramme.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.backup.S3Bucket.Request;
import io.gramme.backup.S3Bucket.Response;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** The seeded faults of an {@link S3Proxy} in front of a bucket. They never alter a stored object. */
final class S3Faults {
    enum Fault {
        DELAYED,
        /** The response is lost, and the upload arrives after later requests. */
        ARRIVED_LATE,
        THROTTLED,
        CUT,
        LOST_RESPONSE,
        TRUNCATED_LIST,
        REFUSED
    }

    volatile boolean enabled = true;

    private final S3Bucket bucket;
    private final Random random;
    private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
    private final List<Request> late = new ArrayList<>();
    private int throttledRequests;

    S3Faults(S3Bucket bucket, long seed) {
        this.bucket = bucket;
        this.random = new Random(seed);
    }

    synchronized int count(Fault fault) {
        return counts.getOrDefault(fault, 0);
    }

    synchronized void deliverLateUploads() {
        late.forEach(bucket::handle);
        late.clear();
    }

    synchronized byte[] respond(Request request) {
        if (!enabled || random.nextInt(5) == 0) {
            deliverLateUploads();
        }
        boolean isWrite = !request.method().equals("GET");
        int draw = enabled ? random.nextInt(isWrite ? 60 : 300) : Integer.MAX_VALUE;
        if (throttledRequests > 0 || draw == 0) {
            throttledRequests = throttledRequests > 0 ? throttledRequests - 1 : random.nextInt(4);
            return note(Fault.THROTTLED, Response.error(503, "SlowDown").bytes());
        } else if (draw < 4 && request.method().equals("PUT")) {
            late.add(request);
            return note(Fault.ARRIVED_LATE, new byte[0]);
        }
        Response response = bucket.handle(request);
        byte[] bytes = response.equals(bucket.lock) ? note(Fault.REFUSED, response.bytes()) : response.bytes();
        if (draw < 8) {
            // Throttling often follows, so that a write fails altogether and the agent has to repeat it.
            throttledRequests = isWrite ? random.nextInt(3) : 0;
            return note(Fault.LOST_RESPONSE, new byte[0]);
        } else if (draw < 16) {
            return note(Fault.CUT, Arrays.copyOf(bytes, (int) (bytes.length * random.nextDouble())));
        } else if (draw < 22) {
            LockSupport.parkNanos(random.nextInt(10) * 1_000_000L);
            return note(Fault.DELAYED, bytes);
        } else if (draw < 30 && request.isList() && !Arrays.equals(bytes, withoutToken(response))) {
            return note(Fault.TRUNCATED_LIST, withoutToken(response));
        }
        return bytes;
    }

    /** A page as a service with only the first version of ListObjects returns it. */
    static byte[] withoutToken(Response page) {
        String xml = new String(page.body(), UTF_8).replace("NextContinuationToken", "NextMarker");
        return new Response(page.status(), "", xml.getBytes(UTF_8)).bytes();
    }

    private byte[] note(Fault fault, byte[] response) {
        counts.merge(fault, 1, Integer::sum);
        return response;
    }
}

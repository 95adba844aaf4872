package io.gramme.client;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One acquisition's place in the queue of a lock. A node issues the ticket, and the client sends it with each later
 * read. A cluster without queues ignores the preference, so that the reads are an ordinary watch. Thread-safe.
 */
final class LockTicket {
    private static final Pattern APPLIED = Pattern.compile("queue=\\d+");

    private volatile String preference = "queue";

    /** Returns the part of the {@code Prefer} header that joins the queue. */
    String preference() {
        return preference;
    }

    void onResponse(FinalResponse response) {
        String applied = response.raw().header("preference-applied");
        Matcher ticket = APPLIED.matcher(applied == null ? "" : applied);
        if (ticket.find()) {
            preference = ticket.group();
        }
    }

    /** Whether a response reports that the lock is free, but an earlier waiter has its turn. */
    static boolean isOtherWaitersTurn(FinalResponse response) {
        return response.raw().status() == 409
                && ErrorMapper.problemType(response.raw()).equals("lock-held");
    }
}

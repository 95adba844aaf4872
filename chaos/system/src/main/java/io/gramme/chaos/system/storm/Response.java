package io.gramme.chaos.system.storm;

import java.util.Map;

/**
 * A response that a {@link Connection} has read to its end.
 *
 * @param id the number of its request on the connection, from 1
 * @param headers the header fields, with names in lower case
 * @param outline the body without its long strings, or nothing if the caller did not ask for it
 */
record Response(int id, int status, Map<String, String> headers, String outline) {
    /** 300 returns siblings, and 304 ends a watch. */
    boolean isSuccess() {
        return status < 400;
    }
}

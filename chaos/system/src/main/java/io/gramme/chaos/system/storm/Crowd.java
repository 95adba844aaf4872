package io.gramme.chaos.system.storm;

import java.io.IOException;

/** Similar clients of a {@link Load}, each with a finite amount of work. */
interface Crowd {
    int clients();

    /** Does the work of one client, on its own thread. An exception means that the client has given up. */
    void run(Trial trial, int client) throws IOException, InterruptedException;
}

/** Pauses nodes behind real proxies, and checks that no late request undoes a write. Each writer has its own thread. */
package io.gramme.chaos.system.pauses;

/** {@code ./chaos/run backup}: continuous backups through faults, an accident and the loss of the cluster. */
package io.gramme.chaos.system.backup;

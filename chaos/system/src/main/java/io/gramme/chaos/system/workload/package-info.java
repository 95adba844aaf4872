/** The workload that all system tests run, its clients, and the check that no acknowledged write was lost. */
package io.gramme.chaos.system.workload;

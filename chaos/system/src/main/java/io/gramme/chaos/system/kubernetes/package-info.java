/**
 * The applications of {@code ./chaos/run kubernetes}, which tests the Helm chart on a real Kubernetes. The scripts in
 * {@code docker/kubernetes} run the cluster and the scenes.
 */
package io.gramme.chaos.system.kubernetes;

package io.gramme.node.cluster.membership;

import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;

/**
 * The configured properties that this node announces.
 *
 * @param cluster the cluster name
 * @param name the configured node name; the ring may use another until a plan renames the node
 * @param region the region; empty if none is configured
 * @param zone the failure zone
 * @param weight the node's relative share of the partitions, 1..65535
 * @param addresses the advertised addresses
 * @param supportedLevel the highest feature level that this release supports
 * @param replaceAfterSeconds the delay with which the node is a spare until it joins the ring; 0 if it is none
 */
public record NodeProfile(
        String cluster,
        String name,
        String region,
        String zone,
        int weight,
        Addresses addresses,
        FeatureLevel supportedLevel,
        int replaceAfterSeconds) {}

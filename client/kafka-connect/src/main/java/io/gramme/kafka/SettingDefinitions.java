package io.gramme.kafka;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigDef.Range;

/** The names, types, defaults and descriptions of the connector's settings. {@link SettingChecks} has further rules. */
final class SettingDefinitions {
    static final String NAMESPACE = "gramme.";
    static final String ENDPOINTS = "gramme.endpoints";
    static final String REGION = "gramme.region";
    static final String TOKEN = "gramme.token";
    static final String CA = "gramme.tls.ca";
    static final String CERT = "gramme.tls.cert";
    static final String KEY = "gramme.tls.key";
    static final String BUCKET = "gramme.bucket";
    static final String PREFIX = "gramme.prefix";
    static final String PARTS = "gramme.parts";
    static final String FROM = "gramme.from";
    static final String ON_CURSOR_TOO_OLD = "gramme.on.cursor.too.old";
    static final String TOPIC = "gramme.topic";
    static final String VALUE_FORMAT = "gramme.value.format";
    static final String HEARTBEAT_TOPIC = "gramme.heartbeat.topic";
    static final String HEARTBEAT_INTERVAL = "gramme.heartbeat.interval.ms";

    static final int MAX_PARTS = 64;

    private SettingDefinitions() {}

    static ConfigDef create() {
        ConfigDef definitions = new ConfigDef();
        defineConnection(definitions);
        defineFeed(definitions);
        defineTopics(definitions);
        return definitions;
    }

    private static void defineConnection(ConfigDef definitions) {
        definitions
                .define(
                        ENDPOINTS,
                        STRING,
                        NO_DEFAULT_VALUE,
                        HIGH,
                        "The data addresses of one or more nodes, separated by commas.")
                .define(
                        REGION,
                        STRING,
                        "",
                        MEDIUM,
                        "The region whose change feed to follow. The default is that of the endpoints.")
                .define(TOKEN, PASSWORD, null, MEDIUM, "An access token that allows reading the bucket.")
                .define(CA, STRING, "", MEDIUM, "A PEM file on every worker with the certificate authorities to trust.")
                .define(CERT, STRING, "", LOW, "A PEM file on every worker with the client certificate for mutual TLS.")
                .define(KEY, STRING, "", LOW, "A PEM file with the private key, unless the certificate's file has it.");
    }

    private static void defineFeed(ConfigDef definitions) {
        definitions
                .define(BUCKET, STRING, NO_DEFAULT_VALUE, new NonEmptyString(), HIGH, "The bucket to follow.")
                .define(PREFIX, STRING, "", MEDIUM, "Selects only the keys that start with this text.")
                .define(
                        PARTS,
                        INT,
                        1,
                        Range.between(1, MAX_PARTS),
                        MEDIUM,
                        "The number of parts of the feed, and so the largest number of tasks. It cannot change later.")
                .define(
                        FROM,
                        STRING,
                        "start",
                        CaseInsensitiveValidString.in("start", "now"),
                        MEDIUM,
                        "Whether a new connector copies the bucket (start) or writes only later changes (now).")
                .define(
                        ON_CURSOR_TOO_OLD,
                        STRING,
                        "fail",
                        CaseInsensitiveValidString.in("fail", "copy"),
                        LOW,
                        "Whether a task whose offset is too old fails, or copies the bucket again and misses deletes.");
    }

    private static void defineTopics(ConfigDef definitions) {
        definitions
                .define(TOPIC, STRING, NO_DEFAULT_VALUE, HIGH, "The topic that receives the changes.")
                .define(
                        VALUE_FORMAT,
                        STRING,
                        "struct",
                        CaseInsensitiveValidString.in("struct", "bytes"),
                        MEDIUM,
                        "Whether a record holds all siblings (struct) or the bare value (bytes), which fails on siblings.")
                .define(
                        HEARTBEAT_TOPIC,
                        STRING,
                        "",
                        LOW,
                        "The topic that receives heartbeats. The default is the topic's name followed by -heartbeats.")
                .define(
                        HEARTBEAT_INTERVAL,
                        INT,
                        30_000,
                        Range.between(1000, 3_600_000),
                        LOW,
                        "The time between a part's heartbeats, which keep its offset recent while nothing changes.");
    }
}

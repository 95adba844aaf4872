package io.gramme.chaos.system.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Reads the connector's topic as docs/how-to/connect-to-kafka.md describes it, and makes the broker compact it. */
final class Topic implements AutoCloseable {
    /** No key or item has this record key. */
    private static final String FILLER_KEY = "//";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final String name;
    private final Map<String, Object> clientConfig;
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;

    /** @param siblings {@code null} for a delete */
    record Entry(OrdersWorkload.KeyOrItem name, List<String> siblings) {}

    Topic(Broker broker, String name) {
        this.name = name;
        clientConfig = Map.of("bootstrap.servers", broker.address());
        Map<String, Object> consumerConfig =
                Map.of("bootstrap.servers", broker.address(), "isolation.level", "read_committed");
        consumer = new KafkaConsumer<>(consumerConfig, new StringDeserializer(), new StringDeserializer());
        producer = new KafkaProducer<>(clientConfig, new StringSerializer(), new StringSerializer());
    }

    /** Returns the number of records that were ever written. */
    long recordsWritten() {
        return consumer.endOffsets(partitions()).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private List<TopicPartition> partitions() {
        return consumer.partitionsFor(name).stream()
                .map(partition -> new TopicPartition(name, partition.partition()))
                .toList();
    }

    /** Returns every record that the broker still has, in order for each key. */
    List<Entry> read() {
        List<TopicPartition> partitions = partitions();
        Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        List<Entry> entries = new ArrayList<>();
        while (partitions.stream().anyMatch(partition -> consumer.position(partition) < endOffsets.get(partition))) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                if (!record.key().equals(FILLER_KEY)) {
                    entries.add(new Entry(
                            parseKey(record.key()), record.value() == null ? null : parseSiblings(record.value())));
                }
            }
        }
        return entries;
    }

    private static OrdersWorkload.KeyOrItem parseKey(String recordKey) {
        String[] parts = recordKey.split("/", 2);
        return OrdersWorkload.KeyOrItem.of(percentDecoded(parts[0]), percentDecoded(parts.length == 1 ? "" : parts[1]));
    }

    private static byte[] percentDecoded(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        String[] pieces = text.split("%", -1);
        bytes.writeBytes(pieces[0].getBytes(UTF_8));
        for (int i = 1; i < pieces.length; i++) {
            bytes.write(HexFormat.fromHexDigits(pieces[i], 0, 2));
            bytes.writeBytes(pieces[i].substring(2).getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    private static List<String> parseSiblings(String value) {
        try {
            List<String> siblings = new ArrayList<>();
            for (JsonNode sibling : JSON.readTree(value).required("siblings")) {
                byte[] bytes = sibling.hasNonNull("text")
                        ? sibling.get("text").asText().getBytes(UTF_8)
                        : sibling.get("bytes").binaryValue();
                siblings.add(OrdersWorkload.describe(bytes, sibling.hasNonNull("expires")));
            }
            return siblings.stream().sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes the broker compact closed segments at once and drop their null values. Leaves the cleanup policy alone. */
    void compactEagerly() throws ExecutionException, InterruptedException {
        List<AlterConfigOp> changes = new ArrayList<>();
        Map.of("segment.ms", "100", "min.cleanable.dirty.ratio", "0", "delete.retention.ms", "100")
                .forEach((setting, value) ->
                        changes.add(new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET)));
        try (Admin admin = Admin.create(clientConfig)) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
                    .all()
                    .get();
        }
    }

    /** The broker never compacts the segment that it appends to, and starts a new one only for a new record. */
    void rollSegments() {
        partitions()
                .forEach(partition -> producer.send(new ProducerRecord<>(name, partition.partition(), FILLER_KEY, "")));
        producer.flush();
    }

    @Override
    public void close() {
        consumer.close();
        producer.close(Duration.ofSeconds(5));
    }
}

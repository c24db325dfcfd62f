import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.streams.StreamsConfig;

/** Prints what the Kafka on the class path has. Each line is a kind, a name and a value, separated by tabs. */
public class ReleaseFacts {
    public static void main(String[] args) {
        for (var api : ApiKeys.values()) if (api.hasValidVersion()) print("API", api.name, api.latestVersion(false));
        for (var error : Errors.values()) print("error", error.name(), error.code());
        for (var type : MetadataRecordType.values()) record(type.newMetadataRecord(), type.highestSupportedVersion());
        for (var type : CoordinatorRecordType.values()) record(type.newRecordValue(), type.highestSupportedVersion());
        print("feature", "metadata.version", MetadataVersion.LATEST_PRODUCTION.featureLevel());
        for (var feature : Feature.PRODUCTION_FEATURES) print("feature", feature.featureName(), feature.latestProduction());
        settings("broker", AbstractKafkaConfig.CONFIG_DEF.names());
        settings("topic", LogConfig.configNames());
        settings("group", GroupConfig.configNames());
        for (var client : List.of(ProducerConfig.configDef(), ConsumerConfig.configDef(), AdminClientConfig.configDef())) {
            settings("client", publicNames(client));
        }
        settings("Streams", publicNames(StreamsConfig.configDef()));
    }

    static List<String> publicNames(ConfigDef definition) {
        return definition.configKeys().values().stream().filter(key -> !key.internalConfig).map(key -> key.name).toList();
    }

    static void record(Object value, short version) {
        print("record", value.getClass().getSimpleName(), version);
    }

    static void settings(String owner, Iterable<String> names) {
        for (var name : names) print(owner + " setting", name, true);
    }

    static void print(Object... cells) {
        System.out.println(Stream.of(cells).map(String::valueOf).collect(Collectors.joining("\t")));
    }
}

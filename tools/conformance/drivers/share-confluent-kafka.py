"""Driver for librdkafka's share consumer, through confluent-kafka. The protocol is described in ../README.md."""
import json
import sys

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer, libversion


class Verbs:
    consumer = None

    def open(self, topic, settings):
        self.consumer = ShareConsumer(settings)
        self.consumer.subscribe([topic])
        self.topic = topic

    def poll(self, timeout_ms):
        records = []
        for message in self.consumer.poll(timeout_ms / 1000):
            if message.error() is not None:
                raise KafkaException(message.error())
            records.append({
                "partition": message.partition(),
                "offset": message.offset(),
                "value": message.value().decode(),
                "deliveryCount": message.delivery_count(),
            })
        return records

    def acknowledge(self, verdicts):
        for one in verdicts:
            kind = AcknowledgeType[one["type"].upper()]
            self.consumer.acknowledge_offset(self.topic, one["partition"], one["offset"], kind)
        for error in self.consumer.commit_sync().values():
            if error is not None:
                raise error if isinstance(error, KafkaException) else KafkaException(error)

    def close(self):
        self.consumer.close()


def answer(value):
    print(json.dumps(value), flush=True)


verbs = Verbs()
lacking = "librdkafka does not have it"
answer({"version": libversion()[0], "cannot": {"renew": lacking, "record limit": lacking}})
for line in sys.stdin:
    request = json.loads(line)
    try:
        answer({"ok": getattr(verbs, request["verb"])(**request["arguments"])})
    except KafkaException as error:
        answer({"error": {"code": error.args[0].code(), "message": str(error)}})

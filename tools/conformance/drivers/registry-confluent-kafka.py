"""Driver for the registry client of confluent-kafka. It runs in a virtual environment that has the packages."""

import driver

try:
    import confluent_kafka
    from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
    from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
    from confluent_kafka.schema_registry.error import SchemaRegistryError
    from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
    from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
    from confluent_kafka.serialization import MessageField, SerializationContext
    from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
except ImportError as error:
    driver.absent(f"confluent-kafka lacks its extras: {error}")

TYPES = {"int32": 5, "int64": 3, "string": 9}
CURRENT_FORM = {"use.deprecated.format": False}


def message_class(message):
    """Builds a Protobuf message class, with one file per message as in ../src/registry/order-schemas.ts."""
    pool = descriptor_pool.DescriptorPool()
    add_file(pool, **message)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(message["name"]))


def add_file(pool, name, fields, imports):
    for one in imports:
        add_file(pool, **one)
    dependency = [f"{one['name']}.proto" for one in imports]
    file = descriptor_pb2.FileDescriptorProto(name=f"{name}.proto", syntax="proto3", dependency=dependency)
    message = file.message_type.add(name=name)
    for number, (field, kind) in enumerate(fields, 1):
        type_name = None if kind in TYPES else f".{kind}"
        message.field.add(name=field, number=number, type=TYPES.get(kind, 11), type_name=type_name, label=1)
    pool.Add(file)


class Verbs:
    def open(self, url):
        self.client = SchemaRegistryClient({"url": url})
        # Read with a separate client. The writing client would mistake its cached schema text for a descriptor.
        self.reader = SchemaRegistryClient({"url": url})

    def write(self, topic, type, schema, references, message, value):
        context = SerializationContext(topic, MessageField.VALUE)
        known = Schema(schema, type, [SchemaReference(**one) for one in references])
        try:
            if type == "AVRO":
                return driver.encode(AvroSerializer(self.client, known)(value, context))
            if type == "JSON":
                return driver.encode(JSONSerializer(known, self.client)(value, context))
            written = json_format.ParseDict(value, message_class(message)())
            return driver.encode(ProtobufSerializer(written.__class__, self.client, CURRENT_FORM)(written, context))
        except SchemaRegistryError as error:
            raise driver.Refused(error.error_code, str(error)) from error

    def read(self, topic, type, schema, references, message, payload):
        context = SerializationContext(topic, MessageField.VALUE)
        known = Schema(schema, type, [SchemaReference(**one) for one in references])
        data = driver.decode(payload)
        if type == "AVRO":
            return AvroDeserializer(self.reader)(data, context)
        if type == "JSON":
            return JSONDeserializer(known, schema_registry_client=self.reader)(data, context)
        reader = ProtobufDeserializer(message_class(message), CURRENT_FORM, self.reader)
        return json_format.MessageToDict(reader(data, context), preserving_proto_field_name=True)


driver.serve({"version": confluent_kafka.__version__, "cannot": {}}, Verbs())

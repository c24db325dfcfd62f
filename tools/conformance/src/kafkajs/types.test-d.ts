/**
 * Checks that Ottla's types and KafkaJS's are assignable in both directions, so that code written for KafkaJS still
 * compiles.
 */
import * as ours from '@ottla/kafkajs'
import type * as theirs from 'kafkajs'

/** A call compiles only if its argument is assignable to `Wanted`. */
declare function takes<Wanted>(value: Wanted): void
declare function some<T>(): T

const { Kafka } = ours

// Values that an application passes in.
const kafka = new Kafka(some<theirs.KafkaConfig>())
const producer = kafka.producer(some<theirs.ProducerConfig>())
const consumer = kafka.consumer(some<theirs.ConsumerConfig>())
void producer.send(some<theirs.ProducerRecord>())
void producer.sendBatch(some<theirs.ProducerBatch>())
void consumer.subscribe(some<theirs.ConsumerSubscribeTopics>())
void consumer.subscribe(some<theirs.ConsumerSubscribeTopic>())
void consumer.run(some<theirs.ConsumerRunConfig>())
void consumer.run({
  eachMessage: some<theirs.EachMessageHandler>(),
  eachBatch: some<theirs.EachBatchHandler>(),
})
void consumer.commitOffsets(some<theirs.TopicPartitionOffsetAndMetadata[]>())
consumer.seek(some<theirs.TopicPartitionOffset>())
consumer.on(consumer.events.GROUP_JOIN, some<(event: theirs.ConsumerGroupJoinEvent) => void>())
consumer.on(consumer.events.CRASH, ({ payload }) => takes<boolean>(payload.restart))
consumer.on('consumer.fetch', ({ payload }) => takes<number>(payload.numberOfBatches))
producer.on(producer.events.REQUEST, some<(event: theirs.RequestEvent) => void>())

const admin = kafka.admin(some<theirs.AdminConfig>())
void admin.createTopics({ topics: some<theirs.ITopicConfig[]>() })
void admin.alterConfigs({ validateOnly: false, resources: some<theirs.IResourceConfig[]>() })
void admin.describeConfigs({ includeSynonyms: false, resources: some<theirs.ResourceConfigQuery[]>() })
void admin.createAcls({ acl: some<theirs.AclEntry[]>() })
void admin.describeAcls(some<theirs.AclFilter>())
void admin.alterPartitionReassignments({ topics: some<theirs.PartitionReassignment[]>() })

// Values that an application receives.
takes<theirs.Kafka>(kafka)
takes<theirs.Admin>(admin)
takes<theirs.Producer>(producer)
takes<theirs.Consumer>(consumer)
takes<Promise<theirs.Transaction>>(producer.transaction())
takes<Promise<theirs.RecordMetadata[]>>(producer.send({ topic: 't', messages: [{ value: 'v' }] }))
takes<theirs.EachMessagePayload>(some<ours.EachMessagePayload>())
takes<theirs.EachBatchPayload>(some<ours.EachBatchPayload>())
takes<theirs.KafkaJSError>(some<ours.KafkaJSError>())
takes<theirs.KafkaJSProtocolError>(some<ours.KafkaJSProtocolError>())
takes<theirs.KafkaJSNumberOfRetriesExceeded>(some<ours.KafkaJSNumberOfRetriesExceeded>())

// Test doubles, and code that relies on details of KafkaJS's declarations.
takes<ours.Kafka>(some<Pick<theirs.Kafka, 'producer' | 'consumer' | 'admin' | 'logger'>>())
takes<Record<string, unknown>>(some<ours.RecordMetadata>())
takes<Record<string, unknown>>(some<ours.ConsumerGroupJoinEvent['payload']>())
takes<ours.Sender>(producer)
takes<ours.KafkaMessage>(some<ours.RecordBatchEntry>())
consumer.on(some<ours.ValueOf<ours.ConsumerEvents>>(), some<(event: ours.InstrumentationEvent<{ own: 1 }>) => void>())
takes<Error>(new ours.KafkaJSBrokerNotFound())
takes<Error>(new ours.KafkaJSDeleteTopicRecordsError({ topic: 'orders', partitions: [] }))
takes<theirs.KafkaJSDeleteGroupsError>(some<ours.KafkaJSDeleteGroupsError>())

// Exported values that have their own declared types.
takes<ours.PartitionAssigner>(some<theirs.PartitionAssigner>())
takes<theirs.PartitionAssigner>(ours.PartitionAssigners.roundRobin)
takes<ours.ICustomPartitioner>(some<theirs.ICustomPartitioner>())
takes<theirs.ICustomPartitioner>(ours.Partitioners.DefaultPartitioner)
takes<ours.logCreator>(some<theirs.logCreator>())
takes<ours.CompressionTypes>(some<theirs.CompressionTypes>())
takes<theirs.ConfigResourceTypes>(ours.ConfigResourceTypes.TOPIC)
takes<ours.CompressionTypes.GZIP>(ours.CompressionTypes.GZIP)
ours.CompressionCodecs[ours.CompressionTypes.Snappy] = () => ({})
takes<typeof theirs.AssignerProtocol>(ours.AssignerProtocol)

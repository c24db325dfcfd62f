import { setImmediate, setTimeout } from 'node:timers/promises'
import type { Client, ConsumedRecord, Consumer, Producer, TopicPartition } from '@ottla/client'
import { Command, Option } from 'commander'
import { integer, integerAtLeast } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { commandTool } from '../runner/command-tool.ts'
import { failureText } from '../runner/flag-tool.ts'
import { fileSettings, type ToolAccess, withToolClient } from '../runner/tool-client.ts'
import type { ToolMain } from '../runner/tool-main.ts'
import { untilSignal } from '../runner/tool-settings.ts'
import { emit, recordData } from './verifiable-events.ts'

/** `kafka-verifiable-producer` and `kafka-verifiable-consumer` print each event as a line of JSON, for system tests. */

interface Options {
  readonly bootstrapServer: string
  readonly topic: string
  readonly maxMessages: number
  readonly commandConfig?: string
  readonly [other: string]: unknown
}

const IN_FLIGHT_MAX = 10_000

function verifiable(kind: 'producer' | 'consumer', addOptions: (tool: Command) => Command): ToolMain {
  const build = () =>
    addOptions(
      new Command(`kafka-verifiable-${kind}`)
        .description(`Run a ${kind} that prints each event as a line of JSON.`)
        .requiredOption('--bootstrap-server <host:port>', 'the brokers to connect to')
        .requiredOption('--topic <topic>', 'the topic')
        .option('--max-messages <count>', 'exit after this many records', integer('--max-messages'), -1)
        .option('--command-config <file>', `settings of the ${kind}`)
        .addOption(
          new Option(`--${kind}.config <file>`, 'deprecated name of --command-config').conflicts('commandConfig'),
        ),
    )
  return (args) => (args.length === 0 ? commandTool(build, { helpCode: 0 })(['--help']) : commandTool(build)(args))
}

function accessIn(options: Options, kind: string, own: Readonly<Record<string, unknown>>): ToolAccess {
  const former = options[`${kind}.config`] as string | undefined
  if (former !== undefined) print(`Option --${kind}.config is deprecated. Use --command-config instead.`)
  const given = Object.entries(own).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, String(value)] as const],
  )
  return {
    servers: options.bootstrapServer,
    settings: new Map([...given, ...fileSettings(options.commandConfig ?? former)]),
  }
}

export const verifiableProducer = verifiable('producer', (tool) =>
  tool
    .option('--throughput <count>', 'at most this many records per second', integer('--throughput'), -1)
    .addOption(new Option('--acks <acks>', "the producer's acks setting").choices(['-1', '0', '1']).default('-1'))
    .option('--message-create-time <ms>', 'the timestamp of the first record', integer('--message-create-time'))
    .option('--value-prefix <number>', 'write prefix.counter as values', integer('--value-prefix'))
    .option('--repeating-keys <count>', 'cycle through the keys 0 to count - 1', integer('--repeating-keys'))
    .action((options: Options) =>
      untilSignal((stop) =>
        withToolClient(accessIn(options, 'producer', { acks: options.acks, retries: 0 }), (client, sorted) =>
          produce(client.producer(sorted.producer), options as ProducerOptions, stop),
        ),
      ),
    ),
)

interface ProducerOptions extends Options {
  readonly throughput: number
  readonly messageCreateTime?: number
  readonly valuePrefix?: number
  readonly repeatingKeys?: number
}

async function produce(producer: Producer, options: ProducerOptions, stop: AbortSignal): Promise<void> {
  const { topic, maxMessages, throughput, valuePrefix, repeatingKeys, messageCreateTime = -1 } = options
  await emit('startup_complete')
  const startMs = Date.now()
  const inFlight: Promise<void>[] = []
  let [sent, acked] = [0, 0]
  while (sent !== maxMessages && !stop.aborted) {
    const waitMs = throughput < 0 ? 0 : startMs + (sent && (sent * 1000) / throughput) - Date.now()
    if (waitMs > 0) {
      await setTimeout(Math.min(waitMs, 100))
      continue
    }
    const record = {
      key: repeatingKeys ? String(sent % repeatingKeys) : null,
      value: valuePrefix === undefined ? `${sent}` : `${valuePrefix}.${sent}`,
    }
    const timestampMs = messageCreateTime < 0 ? undefined : messageCreateTime + Date.now() - startMs
    const onAcked = ({ offset, partition }: { offset: number; partition: number }) => {
      acked += 1
      return emit('producer_send_success', { ...record, offset, topic, partition })
    }
    const onFailed = (error: Error) =>
      emit('producer_send_error', { ...record, topic, exception: error.name, message: failureText(error) })
    inFlight.push(producer.send(topic, { ...record, timestampMs }).then(onAcked, onFailed))
    sent += 1
    if (inFlight.length >= IN_FLIGHT_MAX) await Promise.all([...inFlight.splice(0, IN_FLIGHT_MAX / 2), setImmediate()])
  }
  await Promise.all(inFlight)
  await emit('shutdown_complete')
  const perSecond = (acked * 1000) / Math.max(1, Date.now() - startMs)
  await emit('tool_data', { sent, acked, target_throughput: throughput, avg_throughput: perSecond })
}

export const verifiableConsumer = verifiable('consumer', (tool) =>
  tool
    .requiredOption('--group-id <group>', 'the group')
    .option('--group-protocol <protocol>', 'classic or consumer', 'classic')
    .option('--group-remote-assignor <name>', "the broker's assignor, with the consumer protocol")
    .option('--group-instance-id <id>', 'join as a static member')
    .option('--session-timeout <ms>', 'sets session.timeout.ms')
    .option('--close-timeout <ms>', 'how long closing may take', integerAtLeast('--close-timeout'), 30_000)
    .option('--assignment-strategy <class>', 'sets partition.assignment.strategy')
    .option('--reset-policy <policy>', 'earliest, latest or none', 'earliest')
    .option('--enable-autocommit', 'commit in the background instead of after each poll')
    .option('--verbose', 'print each record')
    .action((options: Options) => {
      const access = accessIn(options, 'consumer', {
        'group.id': options.groupId,
        'group.protocol': String(options.groupProtocol).toLowerCase(),
        'group.remote.assignor': options.groupRemoteAssignor,
        'group.instance.id': options.groupInstanceId,
        'session.timeout.ms': options.sessionTimeout,
        'partition.assignment.strategy': options.assignmentStrategy,
        'auto.offset.reset': options.resetPolicy,
        'enable.auto.commit': options.enableAutocommit === true,
      })
      const emitPartitions = (name: string) => (partitions: readonly TopicPartition[]) =>
        emit(name, { partitions: partitions.map(({ topic, partition }) => ({ topic, partition })) })
      const handlers = {
        onAssigned: emitPartitions('partitions_assigned'),
        onRevoked: emitPartitions('partitions_revoked'),
        onLost: emitPartitions('partitions_revoked'),
      }
      return untilSignal((stop) =>
        withToolClient(access, (client, sorted) =>
          consume(client, client.consumer({ ...sorted.consumer, ...handlers, topics: [options.topic] }), options, stop),
        ),
      )
    }),
)

async function consume(
  client: Client,
  consumer: Consumer<ConsumedRecord>,
  options: Options,
  stop: AbortSignal,
): Promise<void> {
  const countMax = options.maxMessages < 0 ? Number.POSITIVE_INFINITY : options.maxMessages
  await emit('startup_complete')
  for (let count = 0; count < countMax && !stop.aborted;) {
    const records = await consumer.poll({ timeoutMs: 200, recordsMax: Math.min(500, countMax - count) })
    if (records.length === 0) continue
    count += records.length
    for (const record of options.verbose ? records : []) await emit('record_data', recordData(record))
    const partitions = summariesOf(records)
    await emit('records_consumed', { count: records.length, partitions })
    if (options.enableAutocommit) continue
    const offsets = partitions.map(({ topic, partition, maxOffset }) => ({ topic, partition, offset: maxOffset + 1 }))
    const error = await consumer.commit(offsets).catch(failureText)
    await emit('offsets_committed', { offsets, ...(error && { error }), success: !error })
  }
  if (stop.aborted) await emit('shutdown_requested')
  if (options.enableAutocommit) await consumer.commit()
  await client.close({ timeoutMs: Number(options.closeTimeout) })
  await emit('shutdown_complete')
  if (!stop.aborted) await emit('shutdown_requested')
}

function summariesOf(records: readonly ConsumedRecord[]) {
  const summaries = new Map<number, TopicPartition & { count: number; minOffset: number; maxOffset: number }>()
  for (const { topic, partition, offset } of records) {
    const { count = 0, minOffset = offset } = summaries.get(partition) ?? {}
    summaries.set(partition, { topic, partition, count: count + 1, minOffset, maxOffset: offset })
  }
  return [...summaries.values()]
}

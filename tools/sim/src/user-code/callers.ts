import {
  type CallContext,
  type Client,
  type ConsumedRecord,
  type Consumer,
  type FailurePolicy,
  type Health,
  type ShareConsumer,
  string,
  succeeded,
  valueAsString,
} from '@ottla/client'
import { KafkaStreams, type KStream, StreamsBuilder } from '@ottla/streams'
import type { Stage } from '../client/stage.ts'

/** What a rule of the contract gives to a caller. The input is the topic `b`, whose values are ids. */
export interface UserCode {
  handle(ids: number[], signal: AbortSignal): Promise<unknown>
  readonly onFailure: FailurePolicy
  readonly timeoutMs?: number
  /** The time that `close` will allow, for a caller that has it as a setting. */
  readonly closeTimeoutMs?: number
}

export interface Instance {
  readonly client: Pick<Client, 'clock' | 'close' | 'prometheusMetrics'>
  readonly running: Promise<unknown>
  health(): Health
}

/** A part that calls the user's code. Each is started with `safe-v2`, in the group `g`. */
export interface ContractCaller {
  readonly name: string
  readonly hasBatches: boolean
  readonly keepsKeyOrder: boolean
  /** Whether an unknown error is always an outage, so that no evidence sets its record aside. */
  readonly awaitsUnknownErrors?: boolean
  /** Whether a result counts only once a later step has taken it, which does not happen during a stop. */
  readonly repeatsAfterStop?: boolean
  prepare?(client: Client): Promise<unknown>
  /** The header of a dead letter that has the error, unless it is `x-error`. */
  readonly errorHeader?: string
  start(stage: Stage, code: UserCode): Instance
  /** Counts the input that a new instance would not get. */
  countCommitted(client: Client): Promise<number>
}

export const idOf = (record: Pick<ConsumedRecord, 'value'>) => Number(valueAsString(record))

function consumerRun(
  name: string,
  hasBatches: boolean,
  run: (consumer: Consumer, code: UserCode, client: Client) => Promise<void>,
): ContractCaller {
  return {
    name,
    hasBatches,
    keepsKeyOrder: true,
    start(stage, { closeTimeoutMs: _givenToClose, ...code }) {
      const client = stage.client({ defaults: 'safe-v2' })
      const consumer = client.consumer({ groupId: 'g', topics: ['b'] })
      return { client, running: run(consumer, code, client), health: () => consumer.health() }
    },
    countCommitted: sumOffsets,
  }
}

export async function sumOffsets(client: Client): Promise<number> {
  return (await client.admin.groups.committed('g')).reduce((sum, { offset }) => sum + offset, 0)
}

function streamsCall(
  name: string,
  hasBatches: boolean,
  call: (input: KStream<string, string>, code: UserCode) => unknown,
): ContractCaller {
  return {
    name,
    hasBatches,
    keepsKeyOrder: true,
    errorHeader: '__streams.errors.message',
    start(stage, code) {
      const client = stage.client()
      const builder = new StreamsBuilder({ defaults: { key: string(), value: string() } })
      call(builder.stream('b'), code)
      // Fewer polls and commits make the long waits cheap to simulate.
      const pace = { pollMs: 500, commitIntervalMs: 500, consumer: { fetchMaxWaitMs: 500 } }
      const app = new KafkaStreams(builder.build(), { applicationId: 'g', client, defaults: 'safe-v2', ...pace })
      const { retryTopics: _, ...onFailure } = code.onFailure
      return {
        client: {
          clock: client.clock,
          close: ({ timeoutMs = 30_000 } = {}) => app.close({ timeoutMs }),
          prometheusMetrics: () => app.prometheusMetrics(),
        },
        running: app.run({ onFailure, closeOn: [] }),
        health: () => app.health(),
      }
    },
    countCommitted: sumOffsets,
  }
}

function queueRun(
  name: string,
  hasBatches: boolean,
  run: (worker: ShareConsumer, code: UserCode) => Promise<void>,
): ContractCaller {
  const changes = [{ name: 'share.auto.offset.reset', value: 'earliest', operation: 'set' }] as const
  return {
    name,
    hasBatches,
    keepsKeyOrder: false,
    prepare: (client) => client.admin.configs.alter([{ resource: { type: 'group', name: 'g' }, changes }]),
    start(stage, { closeTimeoutMs: _givenToClose, ...code }) {
      const client = stage.client({ defaults: 'safe-v2' })
      const worker = client.shareConsumer({ groupId: 'g', topics: ['b'] })
      return { client, running: run(worker, code), health: () => worker.health() }
    },
    async countCommitted(client) {
      const [group] = await client.admin.groups.share.offsets([{ groupId: 'g' }])
      const offsets = group?.error === undefined ? succeeded(group!.offsets) : []
      return offsets.reduce((sum, { startOffset }) => sum + Math.max(startOffset, 0), 0)
    },
  }
}

function singly({ handle, ...options }: UserCode) {
  return { ...options, eachRecord: (record: ConsumedRecord, { signal }: CallContext) => handle([idOf(record)], signal) }
}

export const callers: readonly ContractCaller[] = [
  consumerRun('eachRecord', false, (consumer, code) => consumer.run(singly(code))),
  consumerRun('eachRecord by key', false, (consumer, code) =>
    consumer.run({ ...singly(code), by: 'key', concurrency: 3 }),
  ),
  consumerRun('eachRecords', true, (consumer, { handle, ...options }) =>
    consumer.run({ ...options, eachRecords: (records, { signal }) => handle(records.map(idOf), signal) }),
  ),
  consumerRun('a transaction', true, (consumer, { handle, ...options }, client) =>
    consumer.run({
      ...options,
      producer: client.producer({ transactionalId: `t-${client.random.integer(1e9)}` }),
      eachRecords: (records, _transaction, { signal }) => handle(records.map(idOf), signal),
    }),
  ),
  queueRun('a queue', false, (worker, code) => worker.run({ ...singly(code), concurrency: 3 })),
  queueRun('a queue with batches', true, (worker, { handle, ...options }) =>
    worker.run({ ...options, eachBatch: ({ records }, { signal }) => handle(records.map(idOf), signal) }),
  ),
  streamsCall('call of Streams', false, (input, { handle, timeoutMs: timeout }) =>
    input.call((id, _key, { signal }) => handle([Number(id)], signal), { name: 'handle', concurrency: 1, timeout }),
  ),
  streamsCall('callInBatches of Streams', true, (input, { handle, timeoutMs: timeout }) =>
    input.callInBatches(
      async (records, { signal }) => {
        await handle(
          records.map(({ value }) => Number(value)),
          signal,
        )
        return records
      },
      { name: 'handle', batchSize: 500, concurrency: 1, timeout },
    ),
  ),
]

/** Reading, altering and resetting the offsets of a connector (KIP-875). */

import { type Client, type ProducerOptions, succeeded } from '@ottla/client'
import { HttpError } from '@ottla/http-server'
import { messageOf } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { AlteredOffset, ConnectorContext, PlaceOffset, SinkPlugin, SourcePlugin } from '../define/connector.ts'
import { redact } from '../runtime/redaction.ts'
import { keyOf } from '../runtime/sink/sink-partitions.ts'
import type { ConnectorOffsets } from '../storage/connector-offsets.ts'
import { openOffsets } from './internal-topics.ts'
import { connectorNamed } from './leader.ts'
import type { Resolved } from './secrets.ts'
import { callConnector, isExactlyOnce, transactionalIdOf, type WorkerParts } from './worker-parts.ts'

/** Accesses one connector's offsets for the duration of one request. */
export class OffsetAdmin {
  readonly #parts: WorkerParts
  readonly #name: string
  readonly #resolved: Resolved
  readonly plugin: SourcePlugin | SinkPlugin

  constructor(parts: WorkerParts, name: string, properties = connectorNamed(parts, name)) {
    this.#parts = parts
    this.#name = name
    this.#resolved = parts.secrets.resolve({ ...properties, name })
    this.plugin = parts.plugins.connectorOf(this.#resolved.properties)
  }

  async read(): Promise<readonly PlaceOffset[]> {
    if (this.plugin.kind === 'source') return this.#withStore((store) => store.all())
    const committed = await this.#withGroup(({ admin }, groupId) => admin.groups.committed(groupId))
    return committed.map(({ topic, partition, offset }) => ({
      partition: { kafka_partition: partition, kafka_topic: topic },
      offset: { kafka_offset: offset },
    }))
  }

  /**
   * Alters offsets, or resets all of them if none are given. Returns true if no offsets remain to be changed manually
   * in the connector's external system.
   */
  async alter(given: readonly PlaceOffset[] | undefined): Promise<boolean> {
    const { plugin } = this
    const offsets = given ?? (await this.read()).map(({ partition }) => ({ partition, offset: null }))
    if (plugin.kind === 'source') {
      const isComplete = await this.#callConnector((context) =>
        plugin.alterOffsets?.(context.properties, offsets, context),
      )
      if (offsets.length > 0) await this.#withStore((store) => this.#store(store, offsets))
      return isComplete
    }
    const parsed = offsets.map(sinkOffsetOf)
    const isComplete = await this.#callConnector((context) =>
      plugin.alterOffsets?.(context.properties, parsed, context),
    )
    await this.#withGroup((client, groupId) =>
      given === undefined ? deleteGroup(client, groupId) : alterGroup(client, groupId, parsed),
    )
    // The new offsets are the user's choice, whatever has happened to the topics.
    const { notes } = this.#parts
    await notes.catchUp()
    const known = given === undefined ? [...notes.all('position', this.#name).keys()] : parsed.map(keyOf)
    await notes.put('position', this.#name, Object.fromEntries(known.map((key) => [key, null])))
    return isComplete
  }

  async #callConnector(ask: (context: ConnectorContext) => Promise<boolean> | undefined): Promise<boolean> {
    try {
      return await callConnector(this.#parts, this.#resolved, async (context) => ask(context) ?? false)
    } catch (error) {
      throw new HttpError(
        400,
        `The connector rejected the offsets: ${redact(messageOf(error), this.#resolved.secrets)}`,
      )
    }
  }

  async #store(store: ConnectorOffsets, offsets: readonly PlaceOffset[]): Promise<void> {
    if (!isExactlyOnce(this.#parts)) return store.put(offsets)
    const { topic, records } = await store.prepare(offsets)
    const lease = this.#parts.clients.lease('producer', this.#resolved.properties, {
      'client.id': `connector-offset-producer-${this.#name}`,
    })
    try {
      const options = { ...lease.producer, 'transactional.id': transactionalIdOf(this.#parts, this.#name, 0) }
      await lease.client
        .producer(options as ProducerOptions)
        .transaction((transaction) => transaction.send(topic, records))
      store.committed(offsets)
    } finally {
      await lease.release()
    }
  }

  async #withStore<T>(work: (store: ConnectorOffsets) => Promise<T>): Promise<T> {
    const store = await openOffsets(this.#parts, this.#resolved.properties)
    return work(store).finally(() => store.close())
  }

  #withGroup<T>(work: (client: Client, groupId: string) => Promise<T>): Promise<T> {
    const { clients } = this.#parts
    const { properties } = this.#resolved
    const groupId = clients.settings('consumer', properties).consumer['group.id'] ?? `connect-${this.#name}`
    return clients.withAdmin(properties, `connector-worker-adminclient-${this.#name}`, (client) =>
      work(client, groupId),
    )
  }
}

async function deleteGroup({ admin }: Client, groupId: string): Promise<void> {
  await admin.groups.delete(groupId).catch(ignoreMissingGroup)
}

async function alterGroup({ admin }: Client, groupId: string, offsets: readonly AlteredOffset[]): Promise<void> {
  const set = offsets.flatMap(({ offset, ...place }) => (offset === null ? [] : [{ ...place, offset }]))
  const removed = offsets.filter(({ offset }) => offset === null)
  if (set.length > 0) {
    const topics = await admin.topics.describe([...new Set(set.map(({ topic }) => topic))])
    const counts = new Map(topics.map((one) => [one.topic, one.error === undefined ? one.partitions.length : 0]))
    const unknown = set.find(({ topic, partition }) => partition >= (counts.get(topic) ?? 0))
    if (unknown !== undefined)
      throw new HttpError(400, `The partition ${unknown.topic}-${unknown.partition} was not found`)
    await admin.groups.commit(groupId, set)
  }
  if (removed.length > 0) await admin.groups.deleteOffsets(groupId, removed).then(succeeded).catch(ignoreMissingGroup)
}

function ignoreMissingGroup(error: unknown): void {
  if (!(error instanceof KafkaError && error.errorName === 'GROUP_ID_NOT_FOUND')) throw error
}

function sinkOffsetOf({ partition, offset }: PlaceOffset): AlteredOffset {
  const topic = partition?.kafka_topic
  if (typeof topic !== 'string')
    throw new HttpError(400, 'The partition of a sink needs kafka_topic and kafka_partition')
  return {
    topic,
    partition: wholeNumber('kafka_partition', partition.kafka_partition),
    offset: offset === null ? null : wholeNumber('kafka_offset', offset.kafka_offset),
  }
}

function wholeNumber(name: string, value: unknown): number {
  if (typeof value !== 'object' && /^\d+$/.test(String(value)) && Number.isSafeInteger(Number(value)))
    return Number(value)
  throw new HttpError(400, `${name} has to be a non-negative integer`)
}

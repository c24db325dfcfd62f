/** A query that rebuilds a table writes to a staging topic, from which its latest rows are copied to the table's topic. */

import { createHash } from 'node:crypto'
import type { Client, ConsumedRecord, RecordToSend } from '@ottla/client'
import type { PersistentQuery } from '../../catalog/command.ts'
import { listSteps } from '../../catalog/query-plan.ts'
import { ensureTopic } from '../cluster/kafka-cluster.ts'
import type { StartOffsets } from '../cluster/start-offsets.ts'
import { applicationIdOf, inputTopicsOf, stagingTopicOf } from '../queries/query-application.ts'
import type { ServiceContext } from '../service-context.ts'

/** A table with more keys is copied in several passes, each for a part of their hashes. */
const KEYS_MAX = 500_000

/** The records of a topic between two offsets of each partition. */
export interface Range {
  readonly topic: string
  readonly from?: readonly number[] | undefined
  readonly until: readonly number[]
}

export async function listOffsets(client: Client, topic: string, at: 'earliest' | 'latest'): Promise<number[]> {
  const { partitions } = await client.topic(topic, { fresh: true })
  return client.admin.partitions.offsetsAt(
    partitions.map((_, partition) => ({ topic, partition })),
    at,
  )
}

/** Creates the staging topic. Returns the query's start, with which it notices a retention that overtakes it. */
export async function openStaging({ client, settings }: ServiceContext, query: PersistentQuery): Promise<StartOffsets> {
  const { partitions } = await client.topic(query.plan.target.topic, { fresh: true })
  await ensureTopic(client, {
    name: stagingTopicOf(settings, query.id),
    partitions: partitions.length,
    replicationFactor: partitions[0]!.replicas.length,
    // Without compaction, a range has the same records for every server that copies it.
    configs: {
      ...settings.kafka.topic,
      'cleanup.policy': 'delete',
      'retention.ms': '-1',
      'retention.bytes': '-1',
      'message.timestamp.type': 'CreateTime',
    },
  })
  const synced = listSteps(query.plan.step).flatMap((step) =>
    step.kind === 'source' && step.source.synced ? step.source : [],
  )
  const offsets = inputTopicsOf(query).map(async (topic) => {
    const start = synced.find((source) => source.topic === topic)?.synced?.start
    const starts = start === undefined ? await listOffsets(client, topic, 'earliest') : [start]
    return starts.map((offset, partition) => ({ topic, partition, offset }))
  })
  return { groupId: applicationIdOf(settings, query.id), offsets: (await Promise.all(offsets)).flat() }
}

/** Yields the committed records of a range. */
export async function* readRange(
  client: Client,
  { topic, from, until: ends }: Range,
  signal: AbortSignal,
): AsyncGenerator<ConsumedRecord> {
  for (const [partition, until] of ends.entries()) {
    if ((from?.[partition] ?? 0) >= until) continue
    yield* client.read({
      topic,
      partition,
      from: from?.[partition] ?? 'earliest',
      until,
      isolation: 'read-committed',
      signal,
    })
    signal.throwIfAborted()
  }
}

type Read = () => AsyncIterable<ConsumedRecord>

/** Yields the last staged record of each key, and a tombstone for each key that only the old table has. */
export async function* listLatestRows(
  readStaged: Read,
  readOld: Read | undefined,
  keysMax = KEYS_MAX,
): AsyncGenerator<RecordToSend> {
  const parts = [{ modulus: 1, remainder: 0 }]
  // Iterating over an array also visits the entries that the loop adds.
  for (const { modulus, remainder } of parts) {
    const idOf = ({ key }: ConsumedRecord) => {
      const hash = key && createHash('sha256').update(key).digest()
      return hash && hash.readUInt32BE() % modulus === remainder ? hash.toString('latin1', 0, 20) : undefined
    }
    // The last staged offset of each key, or a negative number if only the old table has it.
    const offsets = new Map<string, number>()
    for (const read of [readOld, readStaged]) {
      for await (const record of read?.() ?? []) {
        const id = idOf(record)
        if (id !== undefined) offsets.set(id, read === readOld ? -1 : record.offset)
        if (offsets.size > keysMax) break
      }
    }
    if (offsets.size > keysMax) {
      parts.push({ modulus: modulus * 2, remainder }, { modulus: modulus * 2, remainder: remainder + modulus })
      continue
    }
    for await (const record of readStaged()) {
      const { key, value, headers, timestampMs, partition, offset } = record
      if (offsets.get(idOf(record) ?? '') !== offset) continue
      // A view would keep its whole response in memory.
      const ownHeaders = headers.map((header) => ({ key: header.key, value: copy(header.value) }))
      yield { key: copy(key), value: copy(value), headers: ownHeaders, timestampMs, partition }
    }
    // A key is in several partitions if the topic has gained some, and needs a tombstone in each.
    for await (const record of readOld?.() ?? []) {
      const [id, done] = [idOf(record) ?? '', -2 - record.partition]
      const offset = offsets.get(id) ?? 0
      if (offset >= 0 || offset === done) continue
      offsets.set(id, done)
      yield { key: copy(record.key), value: null, partition: record.partition }
    }
  }
}

function copy(bytes: Uint8Array | null): Uint8Array | null {
  return bytes && Buffer.from(bytes)
}

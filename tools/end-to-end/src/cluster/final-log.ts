import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, succeeded } from '@ottla/client'
import { batches } from '@ottla/protocol/record'
import { fetchFrom } from '../load/read-partition.ts'
import type { Stored } from './history.ts'
import type { LoadedNodes } from './loaded-nodes.ts'
import { idIn, PARTITIONS, TOPIC, until } from './topic.ts'

const BATCH_BYTES_MAX = 64 * 1024 * 1024

/**
 * Reads every record of the topic, after waiting until no transaction is open. Throws if a last stable offset is stuck.
 */
export async function readFinalLog(client: Client): Promise<Stored[]> {
  const logs: Stored[][] = []
  for (const partition of PARTITIONS) {
    const endOf = (isolation: 'read-committed' | 'read-uncommitted') => latestOffset(client, partition, isolation)
    await until(`no transaction is open in partition ${partition}`, async () => {
      return (await endOf('read-committed')) === (await endOf('read-uncommitted'))
    })
    logs.push(await readLog(client, partition, await endOf('read-committed')))
  }
  return logs.flat()
}

async function latestOffset(client: Client, partition: number, isolation: 'read-committed' | 'read-uncommitted') {
  const outcomes = await client.admin.partitions.offsets([{ topic: TOPIC, partition, at: 'latest' }], { isolation })
  return succeeded(outcomes)[0]!.offset
}

async function readLog(client: Client, partition: number, end: number): Promise<Stored[]> {
  const visible = new Set<number>()
  const committed = client.read({ topic: TOPIC, partition, from: 0, until: end, isolation: 'read-committed' })
  for await (const { offset } of committed) visible.add(offset)
  const records: Stored[] = []
  for (let next = 0; next < end;) {
    const bytes = await client.retrying(async () => {
      await client.topic(TOPIC, { fresh: true })
      return fetchFrom(client, TOPIC, partition, next)
    })
    const from = next
    for (const batch of batches(bytes)) {
      if (batch.baseOffset !== next) throw new Error(`partition ${partition}: ${batch.baseOffset} follows ${next - 1}`)
      if (!batch.isCrcValid()) throw new Error(`partition ${partition}: the batch at ${next} has a wrong checksum`)
      next = batch.lastOffset + 1
      if (batch.isControl) continue
      const leaderEpoch = batch.partitionLeaderEpoch
      for (const { offset, value } of await batch.decodedRecords(BATCH_BYTES_MAX)) {
        records.push({ partition, offset, id: idIn(value), leaderEpoch, isVisible: visible.has(offset) })
      }
    }
    if (next === from) throw new Error(`partition ${partition}: nothing at offset ${next}, below its end ${end}`)
  }
  return records
}

/** Describes each partition whose replicas are not identical byte for byte. */
export function differingReplicas(nodes: LoadedNodes): string[] {
  return PARTITIONS.flatMap((partition) => {
    const digests = nodes.all.map(({ folder }) => digestOf(join(folder, 'data', `${TOPIC}-${partition}`)))
    return new Set(digests).size === 1 ? [] : [`the replicas of partition ${partition} differ: ${digests.join(', ')}`]
  })
}

/** Hashes a replica's segments as one file, because replicas may roll at different offsets. */
function digestOf(folder: string): string {
  if (!existsSync(folder)) return 'no log'
  const hash = createHash('sha1')
  let size = 0
  for (const name of readdirSync(folder)
    .filter((file) => file.endsWith('.log'))
    .sort()) {
    const bytes = readFileSync(join(folder, name))
    hash.update(bytes)
    size += bytes.length
  }
  return `${size} bytes ${hash.digest('hex').slice(0, 12)}`
}

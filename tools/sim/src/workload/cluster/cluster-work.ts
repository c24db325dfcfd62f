import { Client, ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import type { ClusterStage } from './cluster-stage.ts'

/** What programs do on the cluster beside the plain records of its clients. Its checks are its own. */
export interface ClusterWork {
  /** The topics that it needs, with their settings. */
  readonly topics: readonly { readonly name: string; readonly configs?: Readonly<Record<string, string>> }[]
  /** Goes on until the faults are over, ends what it has begun, and rejects with what was wrong. */
  run(): Promise<void>
}

/** A client of `@ottla/client` on a machine of its own, which is started anew. */
export function clientOn({ world, cluster, plan }: ClusterStage, machine: string): Client {
  const addresses = plan.brokerIds.map((id) => `${cluster.node(id).node.name}:${cluster.node(id).port}`)
  return new Client({
    bootstrapServers: addresses,
    platform: world.node(machine).restart(),
    requestTimeoutMs: 2_000,
    connectTimeoutMs: 1_000,
  })
}

/**
 * `max.poll.interval.ms` of members of groups. A request to join waits for that long, and nothing tells a client of a coordinator that
 * has lost power meanwhile.
 */
export const JOIN_MS = 10_000

/** What a program is told by a cluster that is in trouble, as opposed to what is wrong in the program. */
export function isOfCluster(error: unknown): boolean {
  return error instanceof ClientError || error instanceof KafkaError || error instanceof ConnectionError
}

/** All that is in a topic for readers of committed records, by partition, as soon as no transaction is open there. */
export async function readCommitted(stage: ClusterStage, client: Client, topic: string): Promise<FoundRecord[][]> {
  const found: FoundRecord[][] = []
  for (let partition = 0; partition < stage.plan.partitionCount; partition += 1) {
    const endFor = (isolation: 'read-committed' | 'read-uncommitted') =>
      client.admin.partitions.offsetAt({ topic, partition }, 'latest', isolation)
    // A producer hears of a commit before the partitions do.
    for (let attempt = 0; (await endFor('read-committed')) < (await endFor('read-uncommitted')); attempt += 1) {
      await stage.backOff(attempt)
    }
    found.push(await readFrom(client, { topic, partition, from: 0 }))
  }
  return found
}

export interface FoundRecord {
  readonly offset: number
  readonly value: string
}

export async function readFrom(
  client: Client,
  options: { readonly topic: string; readonly partition: number; readonly from: number | 'earliest' },
): Promise<FoundRecord[]> {
  const records: FoundRecord[] = []
  for await (const { offset, value } of client.read({ ...options, until: 'end', isolation: 'read-committed' })) {
    records.push({ offset, value: new TextDecoder().decode(value!) })
  }
  return records
}

import { Client, ClientError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { KafkaError } from '@ottla/protocol'
import type { ClusterStage } from './cluster-stage.ts'

/** An application that runs alongside the simulator's own low-level clients, and does its own checks. */
export interface ClusterWork {
  /** The topics that the application needs, with their settings. */
  readonly topics: readonly { readonly name: string; readonly configs?: Readonly<Record<string, string>> }[]
  /** The machine whose clock gives delayed records their due times, if the application has such records. */
  readonly delayingMachine?: string
  /** Runs until the faults end, finishes its pending work, and rejects if a check fails. */
  run(): Promise<void>
}

/** Restarts a simulated machine and creates an `@ottla/client` client on it. */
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
 * The `max.poll.interval.ms` of group members. It also bounds how long a JoinGroup waits for a coordinator that has
 * silently lost power.
 */
export const JOIN_MS = 10_000

/** Whether the error comes from a cluster fault rather than from a bug in the application. */
export function isOfCluster(error: unknown): boolean {
  return error instanceof ClientError || error instanceof KafkaError || error instanceof ConnectionError
}

/** Waits until the topic has no open transaction, and returns its committed records by partition. */
export async function readCommitted(stage: ClusterStage, client: Client, topic: string): Promise<FoundRecord[][]> {
  const found: FoundRecord[][] = []
  for (let partition = 0; partition < stage.plan.partitionCount; partition += 1) {
    const endFor = (isolation: 'read-committed' | 'read-uncommitted') =>
      client.admin.partitions.offsetAt({ topic, partition }, 'latest', isolation)
    // A commit is acknowledged before its markers reach the partitions.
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

import type { Client } from '@ottla/client'
import { viewPartition } from '../view/partition-view.ts'
import { type BrokerCluster, type DescribedPartition, until } from './broker-cluster.ts'
import { byteDifferences, newestValues, type ReplicaFiles, readReplica } from './replica-files.ts'
import { PARTITIONS, type SentRecord, topics, type Worker } from './worker.ts'

/** Lists records that are lost, duplicated or not at their acknowledged offset. The workers must be paused. */
export async function recordProblems(client: Client, workers: readonly Worker[]): Promise<string[]> {
  const problems: string[] = []
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    const plain = await valuesOf(client, topics.plain, partition)
    const sent = workers.flatMap((worker) => worker.plain).filter((record) => record.partition === partition)
    problems.push(...differences(`${topics.plain}-${partition}`, plain, sent))
    for (const worker of workers) problems.push(...readProblems(worker, partition, plain))

    const committed = await valuesOf(client, topics.transactional, partition)
    const transactions = workers.flatMap((worker) => worker.transactions)
    const records = transactions.map((one) => ({ ...one, partition, offset: undefined }))
    problems.push(...differences(`${topics.transactional}-${partition}`, committed, records))
  }
  problems.push(...(await compactedProblems(client, workers)))
  return problems
}

type Values = ReadonlyMap<number, string>

async function valuesOf(client: Client, topic: string, partition: number): Promise<Values> {
  const { records } = await viewPartition(client, topic, partition, 'read_committed')
  return new Map(records.map(({ offset, value }) => [offset, value ?? '']))
}

function differences(place: string, found: Values, sent: readonly SentRecord[]): string[] {
  const offsetOf = new Map<string, number>()
  const problems: string[] = []
  for (const [offset, value] of found) {
    const other = offsetOf.get(value)
    if (other !== undefined) problems.push(`${place} has ${value} twice, at ${other} and ${offset}`)
    offsetOf.set(value, offset)
  }
  const known = new Set<string>()
  for (const { value, fate, offset } of sent) {
    known.add(value)
    const at = offsetOf.get(value)
    if (fate === 'written' && at === undefined) problems.push(`${place} has lost ${value} of offset ${offset}`)
    else if (fate === 'aborted' && at !== undefined) problems.push(`${place} shows ${value}, which was aborted`)
    else if (offset !== undefined && offset !== at) problems.push(`${place} has ${value} at ${at} and not at ${offset}`)
  }
  for (const value of offsetOf.keys())
    if (!known.has(value)) problems.push(`${place} has ${value}, which no client wrote`)
  return problems
}

/** Checks that a group member has read every record as it is stored in the log. */
function readProblems({ name, read }: Worker, partition: number, log: Values): string[] {
  const wrong = [...log].filter(([offset, value]) => read[partition]!.get(offset) !== value)
  return wrong.map(([offset, value]) => {
    const had = read[partition]!.get(offset) ?? 'nothing'
    return `${name} has read ${had} at ${partition}/${offset}, but the log has ${value} there`
  })
}

async function compactedProblems(client: Client, workers: readonly Worker[]): Promise<string[]> {
  const newest = new Map<string, string>()
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    const { records } = await viewPartition(client, topics.compacted, partition, 'read_committed')
    for (const { key, value } of records) newest.set(key ?? '', value ?? '')
  }
  const problems: string[] = []
  for (const [key, sent] of workers.flatMap(({ compacted }) => [...compacted])) {
    const lastWritten = sent.findLastIndex(({ fate }) => fate === 'written')
    const possible = sent.slice(Math.max(lastWritten, 0)).map(({ value }) => value)
    const found = newest.get(key)
    if (lastWritten < 0 && found === undefined) continue
    if (found === undefined || !possible.includes(found))
      problems.push(`the newest value of ${key} is ${found} and not ${possible.join(' or ')}`)
  }
  return problems
}

/** Waits until all replicas are byte-identical or, for compacted topics, have the same latest values. */
export async function replicaProblems(cluster: BrokerCluster): Promise<string[]> {
  const partitions = await cluster.partitions()
  let problems: string[] = []
  const look = async () => {
    problems = (await Promise.all(partitions.map((partition) => differencesOf(cluster, partition)))).flat()
    return problems
  }
  await until('the replicas on all disks are the same', look, SAME_WITHIN_MS).catch((error: unknown) =>
    problems.push(String(error)),
  )
  return problems
}

/** The time for replicas to converge, allowing for follower fetches and periodic compaction. */
const SAME_WITHIN_MS = 30_000

async function differencesOf(cluster: BrokerCluster, described: DescribedPartition): Promise<string[]> {
  const { topic, partition, replicas } = described
  const [first, ...others] = replicas.map((id): ReplicaFiles => {
    const broker = cluster.brokers.get(id)!
    return readReplica(broker.name, broker.folder, topic, partition)
  })
  const isCompacted = topic === topics.compacted || topic.startsWith('__')
  const problems: string[] = []
  for (const other of others) {
    if (!isCompacted) problems.push(...byteDifferences(first!, other))
    else if (first!.end !== other.end) problems.push(...byteDifferences(first!, other))
    else problems.push(...(await valueDifferences(first!, other)))
  }
  return problems.map((problem) => `${topic}-${partition}: ${problem}`)
}

async function valueDifferences(left: ReplicaFiles, right: ReplicaFiles): Promise<string[]> {
  const [one, other] = [await newestValues(left), await newestValues(right)]
  const keys = [...new Set([...one.keys(), ...other.keys()])].filter((key) => one.get(key) !== other.get(key))
  return keys.map((key) => {
    const name = Buffer.from(key, 'base64').toString()
    return `${left.broker} has ${one.get(key)} as the newest of ${name}, and ${right.broker} ${other.get(key)}`
  })
}

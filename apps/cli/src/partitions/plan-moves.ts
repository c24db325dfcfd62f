import type { Client } from '@ottla/client'
import { type OutputFormat, printRows } from '../output/format.ts'
import { InputError } from '../report.ts'
import { balance, TooFewBrokersError } from '@ottla/operations'
import { placesNow, placesOfTopics, withFolders } from '@ottla/operations'
import { type PlannedPartition, planText } from './move-plan.ts'
import { counted, nameOf } from '@ottla/operations'
import { StoredReplicas } from '@ottla/operations'

export interface PlanOptions {
  /** All topics where none is named. */
  readonly topics?: readonly string[] | undefined
  /** All brokers where none is named. */
  readonly brokerIds?: readonly number[] | undefined
  readonly disableRackAware?: boolean | undefined
}

/** What has to change for the cluster, or some topics, to be balanced; nothing where they are. */
export async function planMoves(client: Client, options: PlanOptions): Promise<PlannedPartition[]> {
  const live = (await client.admin.cluster.describe()).brokers.map(({ id }) => id)
  const unknown = (options.brokerIds ?? []).filter((id) => !live.includes(id))
  if (unknown.length > 0) {
    throw new InputError(
      `${counted('broker', unknown)} cannot take replicas: the brokers that run are ${live.join(', ')}`,
    )
  }
  const topics = options.topics ?? (await client.admin.listTopics()).map(({ name }) => name)
  const before = await placesOfTopics(client, topics)
  if (options.brokerIds === undefined) refuseMissing(before, live)
  const after = await balanced(client, before, options)
  return after.filter(({ replicas }, index) => replicas.join() !== before[index]!.replicas.join())
}

/** A broker that is only starting again would lose all that it has, and get as much anew. */
function refuseMissing(partitions: readonly PlannedPartition[], live: readonly number[]): void {
  const missing = new Set(partitions.flatMap(({ replicas }) => replicas.filter((id) => !live.includes(id))))
  if (missing.size === 0) return
  throw new InputError(
    `${counted('broker', [...missing])} does not run and has replicas: start it, or name the brokers that are to have ` +
      'them by --broker-list',
  )
}

async function balanced(client: Client, before: readonly PlannedPartition[], options: PlanOptions) {
  const { brokerIds, disableRackAware = false } = options
  const brokers = (await client.admin.cluster.describe()).brokers.filter(({ id }) => brokerIds?.includes(id) ?? true)
  try {
    return balance(
      before,
      brokers.map(({ id, host, rack }) => ({ id, host, rack: disableRackAware ? null : rack })),
    )
  } catch (error) {
    if (error instanceof TooFewBrokersError) throw new InputError(error.message, { cause: error })
    throw error
  }
}

/** The two plans that `kafka-reassign-partitions --generate` prints. Brokers that are not there are left out, as Kafka does. */
export async function printPlans(client: Client, options: PlanOptions & { readonly topics: readonly string[] }) {
  const before = await placesOfTopics(client, options.topics)
  const after = await balanced(client, before, options)
  process.stdout.write(`Current partition replica assignment\n${planText(await withFolders(client, before))}\n\n`)
  process.stdout.write(`Proposed partition reassignment configuration\n${planText(after)}\n`)
}

/** Tells what a plan would do, and changes nothing. */
export async function previewMoves(client: Client, plan: readonly PlannedPartition[], format: OutputFormat) {
  if (format === 'json') {
    process.stdout.write(`${planText(plan)}\n`)
  }
  const before = await placesNow(client, plan)
  const placeOf = new Map(before.map((one) => [nameOf(one), one.replicas]))
  const stored = await StoredReplicas.of(
    client,
    before.flatMap(({ replicas }) => replicas),
    plan,
  )
  const rows = plan.map((one) => {
    const replicas = placeOf.get(nameOf(one))!
    const copies = one.replicas.filter((id) => !replicas.includes(id)).length
    const sizeBytes = Math.max(...replicas.map((id) => stored.get(id, one)?.sizeBytes ?? 0))
    const { topic, partition, replicas: newReplicas } = one
    return { topic, partition, replicas, newReplicas, copies, bytesToCopy: copies * sizeBytes }
  })
  if (format !== 'json' && rows.length > 0) {
    printRows(rows, ['topic', 'partition', 'replicas', 'newReplicas', 'bytesToCopy'], format)
  }
  const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0)
  const copies = sum(rows.map((row) => row.copies))
  const bytes = sum(rows.map((row) => row.bytesToCopy))
  process.stderr.write(
    rows.length === 0
      ? 'nothing has to move: the replicas are balanced\n'
      : `${rows.length} partitions change, ${copies} replicas are copied, ${bytes} bytes in all; --execute begins it\n`,
  )
}

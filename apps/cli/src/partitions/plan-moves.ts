import type { Client } from '@ottla/client'
import {
  type BalanceOptions,
  balanceAssignment,
  estimateMoves,
  liveBrokerIds,
  type PlannedPartition,
  topicAssignment,
  withLogDirs,
} from '@ottla/operations'
import { InputError } from '../errors/report.ts'
import { listed } from '../output/amounts.ts'
import { type OutputFormat, printRows } from '../output/format.ts'
import { planText } from './plan-file.ts'

export interface PlanOptions extends BalanceOptions {
  /** The topics to balance. Defaults to all topics. */
  readonly topics?: readonly string[] | undefined
}

/** Returns the reassignments that balance the cluster or the given topics. Empty if they are already balanced. */
export async function planMoves(client: Client, options: PlanOptions): Promise<PlannedPartition[]> {
  const live = await liveBrokerIds(client.admin)
  const unknown = (options.brokerIds ?? []).filter((id) => !live.includes(id))
  if (unknown.length > 0) {
    throw new InputError(
      `${listed('broker', unknown)} cannot take replicas: the running brokers are ${live.join(', ')}`,
    )
  }
  const topics = options.topics ?? (await client.admin.topics.list()).map(({ name }) => name)
  const before = await topicAssignment(client, topics)
  if (options.brokerIds === undefined) rejectOfflineBrokers(before, live)
  const after = await balanceAssignment(client, before, options)
  return after.filter(({ replicas }, index) => replicas.join() !== before[index]!.replicas.join())
}

/**
 * Throws if a broker with replicas is down. If it is merely restarting, balancing would move all its data away and
 * later back.
 */
function rejectOfflineBrokers(partitions: readonly PlannedPartition[], live: readonly number[]): void {
  const missing = new Set(partitions.flatMap(({ replicas }) => replicas.filter((id) => !live.includes(id))))
  if (missing.size === 0) return
  throw new InputError(
    `${listed('broker', [...missing])} has replicas but is not running: start it, or choose the target ` +
      'brokers with --broker-list',
  )
}

/**
 * Prints the current and proposed assignments for `kafka-reassign-partitions --generate`. As in Kafka, absent brokers
 * are ignored.
 */
export async function printPlans(client: Client, options: PlanOptions & { readonly topics: readonly string[] }) {
  const before = await topicAssignment(client, options.topics)
  const after = await balanceAssignment(client, before, options)
  process.stdout.write(`Current partition replica assignment\n${planText(await withLogDirs(client, before))}\n\n`)
  process.stdout.write(`Proposed partition reassignment configuration\n${planText(after)}\n`)
}

/** Prints what a plan would do, without changing anything. */
export async function previewMoves(client: Client, plan: readonly PlannedPartition[], format: OutputFormat) {
  if (format === 'json') {
    process.stdout.write(`${planText(plan)}\n`)
  }
  const rows = await estimateMoves(client, plan)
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

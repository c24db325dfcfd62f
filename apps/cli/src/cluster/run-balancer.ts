import type { BalancerStatus } from '@ottla/client'
import { describeBalancer, enableBalancer, pauseBalancer } from '@ottla/operations'
import { withClient } from '../connection/cluster-access.ts'
import { fromController, impatient } from '../connection/partial-results.ts'
import { bytesText, counted, listed, secondsText } from '../output/amounts.ts'
import { printData, tableOf } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { type ClusterOptions, formatDrained } from './run-cluster.ts'

export function showBalancer(options: ClusterOptions): Promise<void> {
  return withClient(impatient(options), async (client) => {
    const status = await fromController('the state of the balancer', describeBalancer(client))
    printData(status, options.output)
    if (options.output === 'table') process.stdout.write(formatStatus(status))
  })
}

export function switchBalancer(isEnabled: boolean, options: ClusterOptions): Promise<void> {
  return withClient(options, async (client) => {
    const { state } = await describeBalancer(client)
    await enableBalancer(client, isEnabled)
    const notice = `the balancer is ${isEnabled ? 'enabled' : 'disabled'}`
    if (state === 'paused') printNotice(`${notice}, and is paused until you run 'ottla cluster balancer resume'`)
    else printNotice(isEnabled ? notice : `${notice}; moves in flight and drains continue`)
    printData({ isEnabled }, options.output)
  })
}

export function holdBalancer(isPaused: boolean, options: ClusterOptions): Promise<void> {
  return withClient(options, async (client) => {
    await pauseBalancer(client, isPaused)
    printNotice(
      isPaused
        ? "the balancer is paused and cancels its moves; 'ottla cluster balancer resume' continues"
        : 'the balancer is no longer paused',
    )
    printData({ isPaused }, options.output)
  })
}

function formatStatus({ state, moves, plannedCount, drains, deadBrokers, obstacles }: BalancerStatus): string {
  const counts = state === 'moving' ? `, ${counted(moves.length, 'move')} in flight, ${plannedCount} more planned` : ''
  const lines = [
    `balancer: ${state}${counts}`,
    ...drains.map((drain) =>
      drain.replicaCount === 0
        ? formatDrained(drain.brokerId)
        : `draining broker ${drain.brokerId}: ${formatRemainder(drain)}`,
    ),
    ...(deadBrokers.length > 0 ? [`dead: ${listed('broker', deadBrokers)}`] : []),
    ...obstacles,
  ]
  const rows = moves.map(({ topic, partition, replicas, newReplicas, goal, startedMs }) => {
    const age = secondsText(Math.max(0, Date.now() - startedMs) / 1_000)
    return { topic, partition, from: replicas, to: newReplicas, goal, age }
  })
  const table = rows.length === 0 ? '' : `\n${tableOf(rows, ['topic', 'partition', 'from', 'to', 'goal', 'age'])}`
  return `${lines.map((line) => printable(line)).join('\n')}\n${table}`
}

export function formatRemainder({ replicaCount, sizeBytes }: BalancerStatus['drains'][number]): string {
  if (replicaCount < 0) return 'starting'
  return `${counted(replicaCount, 'replica')} left${sizeBytes > 0 ? ` (${bytesText(sizeBytes)})` : ''}`
}

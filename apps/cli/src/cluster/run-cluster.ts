import { exitCode } from '@ottla/app-kit/exit-code'
import type { Client } from '@ottla/client'
import {
  checkHealth,
  describeHiddenSettings,
  findDrainedBrokers,
  findUnreachable,
  healthStatus,
} from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { impatient } from '../connection/partial-results.ts'
import { InputError } from '../errors/user-errors.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printData, printRows, tableOf } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { checkServices, formatProblem, type ServiceHealthOptions } from './service-health.ts'

export interface ClusterOptions extends ClusterAccess {
  readonly output: OutputFormat
}

export function describeCluster(options: ClusterOptions): Promise<void> {
  return withClient(impatient(options), async (client) => {
    const topics = await client.admin.topics.list()
    const partitions = topics.flatMap((topic) => topic.partitions)
    const { clusterId } = client.metadata
    const brokers = [...client.metadata.brokers.values()]
      .sort((one, other) => one.id - other.id)
      .map(({ id, host, port, rack }) => ({
        id,
        host,
        port,
        rack,
        leaders: partitions.filter(({ leader }) => leader === id).length,
        replicas: partitions.filter(({ replicas }) => replicas.includes(id)).length,
      }))
    const listedIds = brokers.map(({ id }) => id)
    for (const id of new Set(partitions.flatMap(({ replicas }) => replicas))) {
      if (!listedIds.includes(id)) printNotice(`broker ${id} is down`)
    }
    for (const [id, { message }] of await findUnreachable(client, listedIds)) {
      printNotice(printable(`broker ${id} does not respond: ${message}`))
    }
    await printDrained(client)
    printData({ clusterId, topics: topics.length, partitions: partitions.length, brokers }, options.output)
    if (options.output !== 'table') return
    const sizes = [
      counted(brokers.length, 'broker'),
      counted(topics.length, 'topic'),
      counted(partitions.length, 'partition'),
    ]
    process.stdout.write(`cluster ${printable(clusterId ?? '-')}: ${sizes.join(', ')}\n\n`)
    process.stdout.write(tableOf(brokers, ['id', 'host', 'port', 'rack', 'leaders', 'replicas']))
  })
}

export function showHealth(
  options: ClusterOptions & ServiceHealthOptions & { readonly services?: boolean },
): Promise<void> {
  return withClient(impatient(options), async (client) => {
    await printDrained(client)
    const [cluster, { problems, skipped }] = await Promise.all([
      checkHealth(client),
      options.services || options.output === 'table' ? checkServices(client, options) : { problems: [], skipped: [] },
    ])
    const { partitions } = cluster
    // With --services, a tenant gets a verdict on the parts that the tenant may see.
    const denied = cluster.findings.filter(({ isDenied }) => options.services && isDenied)
    const findings = cluster.findings.filter((finding) => !denied.includes(finding))
    const status = healthStatus(findings, partitions.length)
    const isWorking = problems.every(({ problem }) => problem === 'paused')
    if (options.services) for (const notice of [...denied.map(({ detail }) => detail), ...skipped]) printNotice(notice)
    const isReachable = (id: number) =>
      !findings.some(({ problem, node }) => problem === 'broker unreachable' && node === id)
    const hidden = await describeHiddenSettings(client.admin, [...client.metadata.brokers.keys()].filter(isReachable))
    for (const notice of hidden) printNotice(printable(notice))
    if (status !== 'healthy' || (options.services && !isWorking)) process.exitCode = exitCode.failed
    // One list, with the fields of a partition in every row, so that a script that tests for rows misses no problem.
    const noPartition = { topic: null, partition: null, leader: null, replicas: [], isr: [] }
    printData(
      [
        ...findings.map(({ problem, node, detail }) => ({ ...noPartition, problem, node, detail })),
        ...partitions,
        ...problems.map((problem) => ({ ...noPartition, node: null, ...problem })),
      ],
      options.output,
    )
    if (options.output !== 'table') return
    for (const { problem, detail } of findings) process.stdout.write(`${problem}: ${printable(detail)}\n`)
    if (partitions.length > 0)
      printRows(partitions, ['topic', 'partition', 'problem', 'leader', 'replicas', 'isr'], 'table')
    if (status === 'healthy')
      process.stdout.write(
        `healthy: every partition${denied.length > 0 ? ' that you may see' : ''} has a leader and all its replicas in sync\n`,
      )
    for (const problem of problems) process.stdout.write(`${printable(formatProblem(problem))}\n`)
  })
}

/**
 * A drain stays in effect after the broker is removed. Report it, or a new broker with that id would silently stay
 * empty.
 */
async function printDrained(client: Client): Promise<void> {
  for (const id of await findDrainedBrokers(client)) printNotice(formatDrained(id))
}

export function formatDrained(id: number): string {
  return `broker ${id} is drained, and gets no replicas until you run 'ottla cluster drain ${id} --cancel'`
}

export function unregisterBroker(id: number, options: ClusterOptions & ConfirmOptions): Promise<void> {
  return withClient(options, async (client) => {
    const partitions = (await client.admin.topics.list()).flatMap((topic) => topic.partitions)
    if (client.metadata.brokers.has(id)) throw new InputError(`broker ${id} is running; stop it first`)
    const held = partitions.filter(({ replicas }) => replicas.includes(id)).length
    const action = `unregister broker ${id}, which has replicas of ${counted(held, 'partition')}`
    const unregistered = await isConfirmed(options, action, 'refuse')
    if (unregistered) {
      await client.admin.cluster.unregisterBroker(id)
      printNotice(`unregistered broker ${id}`)
    }
    printData({ broker: id, unregistered }, options.output)
  })
}

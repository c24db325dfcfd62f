import type { Admin } from '@ottla/client'
import { type PlannedPartition, partitionName, sortPartitions } from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { withAnyAdmin } from '../connection/controller-access.ts'
import { impatient } from '../connection/partial-results.ts'
import { InputError, UsageError } from '../errors/report.ts'
import type { OutputFormat } from '../output/format.ts'
import { cancelMoves } from './cancel-moves.ts'
import { readPlan, readTopics } from './plan-file.ts'
import { planMoves, previewMoves, printPlans } from './plan-moves.ts'
import { startMoves } from './start-moves.ts'
import { verifyMoves } from './verify-moves.ts'

/** The flags of kafka-reassign-partitions. */
export interface ReassignOptions extends ClusterAccess {
  readonly bootstrapController?: string
  readonly generate?: boolean
  readonly execute?: boolean
  readonly verify?: boolean
  readonly cancel?: boolean
  readonly list?: boolean
  readonly reassignmentJsonFile?: string
  readonly topicsToMoveJsonFile?: string
  readonly brokerList?: readonly number[]
  readonly disableRackAware?: boolean
  readonly throttle?: number
  readonly replicaAlterLogDirsThrottle?: number
  readonly preserveThrottles?: boolean
  readonly additional?: boolean
  readonly disallowReplicationFactorChange?: boolean
  readonly timeout: number
}

/** The flags of `ottla partitions reassign`, which extend those of Kafka's tool. */
export interface OwnReassignOptions extends ReassignOptions {
  readonly topic?: readonly string[]
  readonly dryRun?: boolean
  readonly output: OutputFormat
}

const actions = ['generate', 'execute', 'verify', 'cancel', 'list'] as const

type Flag = Exclude<keyof ReassignOptions, keyof ClusterAccess | (typeof actions)[number]>

/** The required and optional flags of each action. */
const flags: Readonly<Record<(typeof actions)[number], { needs: readonly Flag[]; takes: readonly Flag[] }>> = {
  generate: { needs: ['topicsToMoveJsonFile', 'brokerList'], takes: ['disableRackAware'] },
  execute: {
    needs: ['reassignmentJsonFile'],
    takes: ['additional', 'throttle', 'replicaAlterLogDirsThrottle', 'disallowReplicationFactorChange'],
  },
  verify: { needs: ['reassignmentJsonFile'], takes: ['preserveThrottles'] },
  cancel: { needs: ['reassignmentJsonFile'], takes: ['preserveThrottles'] },
  list: { needs: [], takes: ['bootstrapController'] },
}

/** Runs kafka-reassign-partitions, which takes exactly one action and reads its input from a file. */
export async function reassignAsKafka(options: ReassignOptions): Promise<void> {
  const chosen = actions.filter((action) => options[action])
  const [action] = chosen
  if (action === undefined || chosen.length > 1) {
    throw new UsageError(`give exactly one of ${actions.map(flagOf).join(', ')}`)
  }
  const { needs, takes } = flags[action]
  const missing = needs.find((flag) => options[flag] === undefined)
  if (missing !== undefined) throw new UsageError(`${flagOf(action)} needs ${flagOf(missing)}`)
  rejectOtherFlags(options, action, [...needs, ...takes])
  if ((options.bootstrapServer === null) === (options.bootstrapController === undefined)) {
    throw new UsageError('give either --bootstrap-server or --bootstrap-controller')
  }
  if (action === 'list') return list(options)
  await withClient(options, async (client) => {
    if (action === 'generate') {
      const repeated = options.brokerList!.find((id, index) => options.brokerList!.indexOf(id) !== index)
      if (repeated !== undefined) throw new InputError(`--broker-list names broker ${repeated} twice`)
      return printPlans(client, {
        topics: readTopics(options.topicsToMoveJsonFile!),
        brokerIds: options.brokerList,
        disableRackAware: options.disableRackAware,
      })
    }
    const plan = readPlan(options.reassignmentJsonFile!)
    if (action === 'execute') return startMoves(client, plan, options)
    if (action === 'verify') return verifyMoves(client, plan, options.preserveThrottles ?? false)
    return cancelMoves(client, plan, { ...options, lineEnd: '' })
  })
}

/**
 * Runs `ottla partitions reassign`. It computes a plan unless a file is given, and only prints the plan unless an
 * action is given.
 */
export async function reassign(options: OwnReassignOptions): Promise<void> {
  const chosen = (['dryRun', 'execute', 'verify', 'cancel', 'list'] as const).filter((action) => options[action])
  if (chosen.length > 1) throw new UsageError(`give only one of ${chosen.map(flagOf).join(', ')}`)
  const [action = 'dryRun'] = chosen
  const { reassignmentJsonFile: file, topic: topics, brokerList: brokerIds, disableRackAware } = options
  if (file !== undefined && (topics ?? brokerIds ?? disableRackAware) !== undefined) {
    throw new UsageError(
      '--reassignment-json-file cannot be combined with --topic, --broker-list and --disable-rack-aware',
    )
  }
  if (action === 'list') return list(options)
  if (options.bootstrapController !== undefined)
    throw new UsageError('--bootstrap-controller can be used only with --list')
  const given = file === undefined ? undefined : readPlan(file)
  await withClient(options, async (client) => {
    if (action === 'verify') return verifyMoves(client, given, options.preserveThrottles ?? false)
    if (action === 'cancel') return cancelMoves(client, given, { ...options, lineEnd: '\n' })
    const plan: readonly PlannedPartition[] =
      given ?? (await planMoves(client, { topics, brokerIds, disableRackAware }))
    if (action === 'execute' && plan.length > 0) return startMoves(client, plan, options)
    return previewMoves(client, plan, options.output)
  })
}

function rejectOtherFlags(options: ReassignOptions, action: keyof typeof flags, allowed: readonly Flag[]): void {
  const known = Object.values(flags).flatMap(({ needs, takes }) => [...needs, ...takes])
  const odd = known.find((flag) => options[flag] !== undefined && !allowed.includes(flag))
  if (odd !== undefined) throw new UsageError(`${flagOf(odd)} cannot be used with ${flagOf(action)}`)
}

/** Converts `dryRun` to `--dry-run`. */
function flagOf(name: string): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}

async function list(options: ReassignOptions): Promise<void> {
  return withAnyAdmin(impatient(options), printMoves)
}

async function printMoves(admin: Admin): Promise<void> {
  const lines = sortPartitions(await admin.partitions.moves()).map((move) => {
    const { replicas, adding, removing } = move
    const part = (name: string, ids: readonly number[]) => (ids.length === 0 ? '' : ` ${name}: ${ids.join(',')}.`)
    return `${partitionName(move)}:${part('replicas', replicas)}${part('adding', adding)}${part('removing', removing)}\n`
  })
  process.stdout.write(
    lines.length === 0 ? 'No partition reassignments found.\n' : `Current partition reassignments:\n${lines.join('')}`,
  )
}

import type { Client, ReplicaPlace } from '@ottla/client'
import {
  type CopiedPartition,
  copiedPartitions,
  currentAssignment,
  type PlannedPartition,
  partitionName,
  plannedLogDirs,
  requireLiveBrokers,
  sortPartitions,
  throttleCopies,
  throttleLogDirs,
  withLogDirs,
} from '@ottla/operations'
import { explain, InputError } from '../errors/report.ts'
import { planText } from './plan-file.ts'

export interface StartOptions {
  /** Allows starting while other reassignments are in progress. */
  readonly additional?: boolean
  readonly throttle?: number
  readonly replicaAlterLogDirsThrottle?: number
  /** How long to wait for new replicas to exist so that they can be placed in a log directory, in milliseconds. */
  readonly timeout: number
  readonly disallowReplicationFactorChange?: boolean
}

/** Prints the rollback plan, then starts the reassignments. */
export async function startMoves(client: Client, given: readonly PlannedPartition[], options: StartOptions) {
  const plan = sortPartitions(given)
  const inFlight = await client.admin.partitions.moves()
  if (inFlight.length > 0 && options.additional !== true) {
    throw new InputError(
      'a reassignment is already in progress (see --list): wait for it, or use --additional to start more ' +
        'moves or change the throttle',
    )
  }
  await requireLiveBrokers(client, plan)
  const before = await currentAssignment(client, plan)
  const rollbackPlan = planText(await withLogDirs(client, before))
  process.stdout.write(`Current partition replica assignment\n\n${rollbackPlan}\n\n`)
  process.stdout.write('Save that line, and use it as the --reassignment-json-file to roll back.\n')
  await setThrottles(client, copiedPartitions(plan, before, inFlight), plannedLogDirs(plan), options)
  const { disallowReplicationFactorChange = false } = options
  const begun = await client.admin.partitions.move(plan, {
    allowReplicationFactorChange: !disallowReplicationFactorChange,
  })
  const rejected = begun.filter(({ error }) => error !== undefined)
  if (rejected.length > 0) {
    const others = begun.length === rejected.length ? '' : `; the other ${begun.length - rejected.length} have begun`
    const lines = rejected.map((one) => `${partitionName(one)}: ${explain(one.error).text}`)
    throw new InputError(`partitions that cannot be moved${others}:\n${lines.join('\n')}`)
  }
  process.stdout.write(
    `Successfully started partition reassignment${plan.length === 1 ? '' : 's'} for ${plan.map(partitionName).join(',')}\n`,
  )
  await moveFolders(client, plannedLogDirs(plan), options.timeout)
}

async function setThrottles(
  client: Client,
  copies: readonly CopiedPartition[],
  places: readonly ReplicaPlace[],
  { throttle, replicaAlterLogDirsThrottle: folderThrottle }: StartOptions,
): Promise<void> {
  if (throttle === undefined && folderThrottle === undefined) return
  process.stdout.write('Warning: the throttle stays until you run --verify after the moves have finished.\n')
  if (throttle !== undefined) {
    await throttleCopies(client, copies, throttle)
    process.stdout.write(`The inter-broker throttle limit was set to ${throttle} B/s\n`)
  }
  if (folderThrottle !== undefined) {
    await throttleLogDirs(
      client,
      places.map(({ brokerId }) => brokerId),
      folderThrottle,
    )
    process.stdout.write(`The replica-alter-dir throttle limit was set to ${folderThrottle} B/s\n`)
  }
}

const RETRY_MS = 100

/**
 * Moves replicas between log directories. Retries replicas that are new to a broker, since they cannot be moved until
 * they exist there.
 */
export async function moveFolders(client: Client, places: readonly ReplicaPlace[], timeoutMs: number): Promise<void> {
  const deadline = client.clock.monotonicMs() + timeoutMs
  let open = places
  while (open.length > 0) {
    const begun = await client.admin.logDirs.move(open)
    const missing = new Set<ReplicaPlace>()
    for (const [index, { error }] of begun.entries()) {
      const place = open[index]!
      const { brokerId, directory } = place
      if (error === undefined) {
        process.stdout.write(
          `Successfully started moving log directory to ${directory} for replica ${partitionName(place)} with broker ${brokerId} \n`,
        )
      } else if (error.errorName === 'REPLICA_NOT_AVAILABLE') missing.add(place)
      else {
        throw new InputError(
          `${partitionName(place)} cannot be moved to the log directory ${directory} of broker ${brokerId}: ${explain(error).text}`,
          { cause: error },
        )
      }
    }
    open = open.filter((place) => missing.has(place))
    if (open.length === 0) return
    if (client.clock.monotonicMs() > deadline) {
      const names = open.map((place) => `${partitionName(place)} on broker ${place.brokerId}`)
      throw new InputError(
        `these replicas were not created within ${timeoutMs} ms, so they were not moved to their log directories: ${names.join(', ')}`,
      )
    }
    await client.clock.sleep(RETRY_MS)
  }
}

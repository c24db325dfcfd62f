import type { Client, OngoingMove, ReplicaPlace } from '@ottla/client'
import { explain, InputError } from '../report.ts'
import { placesNow, withFolders } from '@ottla/operations'
import { ANY_DIRECTORY, type PlannedPartition, planText } from './move-plan.ts'
import { inOrder, nameOf } from '@ottla/operations'
import { type CopiedPartition, throttleCopies, throttleFolders } from '@ottla/operations'

export interface StartOptions {
  /** Beside moves that are under way. */
  readonly additional?: boolean
  readonly throttle?: number
  readonly replicaAlterLogDirsThrottle?: number
  /** For how long replicas are waited for that are to go to a certain folder. */
  readonly timeout: number
  readonly disallowReplicationFactorChange?: boolean
}

/** Begins what a plan says, after it has printed the plan for the way back. */
export async function startMoves(client: Client, given: readonly PlannedPartition[], options: StartOptions) {
  const plan = inOrder(given)
  const underWay = await client.admin.partitions.moves()
  if (underWay.length > 0 && options.additional !== true) {
    throw new InputError(
      'partitions are being moved already, as --list shows: wait for them, or give --additional to begin more and to ' +
        'change the throttle',
    )
  }
  await refuseUnknownBrokers(client, plan)
  const before = await placesNow(client, plan)
  const wayBack = planText(await withFolders(client, before))
  process.stdout.write(`Current partition replica assignment\n\n${wayBack}\n\n`)
  process.stdout.write('Keep that line: as a --reassignment-json-file it takes everything back.\n')
  await setThrottles(client, copiesOf(plan, before, underWay), placesIn(plan), options)
  const { disallowReplicationFactorChange = false } = options
  const begun = await client.admin.partitions.move(plan, {
    allowReplicationFactorChange: !disallowReplicationFactorChange,
  })
  const refused = begun.filter(({ error }) => error !== undefined)
  if (refused.length > 0) {
    const others = begun.length === refused.length ? '' : `; the other ${begun.length - refused.length} have begun`
    const lines = refused.map((one) => `${nameOf(one)}: ${explain(one.error).text}`)
    throw new InputError(`partitions that cannot be moved${others}:\n${lines.join('\n')}`)
  }
  process.stdout.write(
    `Successfully started partition reassignment${plan.length === 1 ? '' : 's'} for ${plan.map(nameOf).join(',')}\n`,
  )
  await moveFolders(client, placesIn(plan), options.timeout)
}

async function refuseUnknownBrokers({ admin }: Client, plan: readonly PlannedPartition[]): Promise<void> {
  const live = (await admin.cluster.describe()).brokers.map(({ id }) => id)
  for (const one of plan) {
    const unknown = one.replicas.find((id) => !live.includes(id))
    if (unknown === undefined) continue
    const known = live.sort((a, b) => a - b).join(', ')
    throw new InputError(`${nameOf(one)} is to go to broker ${unknown}, which is not there; the brokers are ${known}`)
  }
}

/** All that is copied from now on, with what is under way. */
function copiesOf(
  plan: readonly PlannedPartition[],
  before: readonly PlannedPartition[],
  underWay: readonly OngoingMove[],
): CopiedPartition[] {
  const moving = new Map(underWay.map((move) => [nameOf(move), move]))
  const planned = plan.map((one, index) => {
    const adding = moving.get(nameOf(one))?.adding ?? []
    moving.delete(nameOf(one))
    const sources = before[index]!.replicas.filter((id) => !adding.includes(id))
    return { ...one, sources, targets: one.replicas.filter((id) => !sources.includes(id)) }
  })
  const others = [...moving.values()].map(({ topic, partition, replicas, adding }) => ({
    topic,
    partition,
    sources: replicas.filter((id) => !adding.includes(id)),
    targets: adding,
  }))
  return [...planned, ...others]
}

async function setThrottles(
  client: Client,
  copies: readonly CopiedPartition[],
  places: readonly ReplicaPlace[],
  { throttle, replicaAlterLogDirsThrottle: folderThrottle }: StartOptions,
): Promise<void> {
  if (throttle === undefined && folderThrottle === undefined) return
  process.stdout.write('Warning: the throttle stays until --verify has found the moves done.\n')
  if (throttle !== undefined) {
    await throttleCopies(client, copies, throttle)
    process.stdout.write(`The inter-broker throttle limit was set to ${throttle} B/s\n`)
  }
  if (folderThrottle !== undefined) {
    await throttleFolders(
      client,
      places.map(({ brokerId }) => brokerId),
      folderThrottle,
    )
    process.stdout.write(`The replica-alter-dir throttle limit was set to ${folderThrottle} B/s\n`)
  }
}

/** Replicas that are to be in a certain folder, by broker. */
export function placesIn(plan: readonly PlannedPartition[]): ReplicaPlace[] {
  const places = plan.flatMap(({ topic, partition, replicas, logDirs = [] }) =>
    logDirs.map((directory, index) => ({ topic, partition, brokerId: replicas[index]!, directory })),
  )
  const wanted = places.filter(({ directory }) => directory !== ANY_DIRECTORY)
  return wanted.sort((one, other) => one.brokerId - other.brokerId)
}

const RETRY_MS = 100

/** A replica that is new to its broker can go to a folder only when it has begun to be there. */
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
          `Successfully started moving log directory to ${directory} for replica ${nameOf(place)} with broker ${brokerId} \n`,
        )
      } else if (error.errorName === 'REPLICA_NOT_AVAILABLE') missing.add(place)
      else {
        throw new InputError(
          `${nameOf(place)} cannot go to the folder ${directory} of broker ${brokerId}: ${explain(error).text}`,
          { cause: error },
        )
      }
    }
    open = open.filter((place) => missing.has(place))
    if (open.length === 0) return
    if (client.clock.monotonicMs() > deadline) {
      const names = open.map((place) => `${nameOf(place)} on broker ${place.brokerId}`)
      throw new InputError(
        `replicas that did not come within ${timeoutMs} ms to be put into their folders: ${names.join(', ')}`,
      )
    }
    await client.clock.sleep(RETRY_MS)
  }
}

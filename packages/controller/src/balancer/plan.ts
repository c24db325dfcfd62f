import { type BrokerConfig, matchesTopicPattern } from '@ottla/broker-config'
import { type BrokerImage, isOnline, type MetadataImage, type PartitionImage } from '@ottla/metadata'
import { type Goal, type MovablePartition, type Place, planNextMoves, type Steps } from '@ottla/placement'
import type { Uuid } from '@ottla/protocol'
import { machineOf } from '../operations/placement.ts'
import { electionSettings } from '../operations/replicas/partition-change.ts'
import { type BrokerStatus, brokersWith } from './broker-watch.ts'
import type { DiskUse } from './disk-use.ts'
import { findHazard, isFullyInSync, isInFlight, isReassigning, targetReplicas } from './move-safety.ts'
import { type Move, partitionKey, readStoredState } from './stored-state.ts'

export interface PlanInput {
  readonly image: MetadataImage
  readonly config: BrokerConfig
  readonly statuses: ReadonlyMap<number, BrokerStatus>
  readonly diskUse: Pick<DiskUse, 'spaceOf' | 'sizesOf'>
  /** The `partitionKey` of each partition that is left alone because its last move was cancelled or timed out. */
  readonly postponed: Pick<ReadonlySet<string>, 'has' | 'size'>
  /** Whether sizes have been averaged for long enough to plan for disk use. */
  readonly plansDisks: boolean
}

export interface Plan {
  readonly moves: readonly Move[]
  /** The number of partitions with a replica that should leave its broker but cannot. */
  readonly blockedCount: number
  /** Messages for the operator that explain why the balancer cannot make progress. */
  readonly obstacles: readonly string[]
}

interface Candidate extends MovablePartition {
  readonly topicId: Uuid
  readonly current: PartitionImage
}

const BLOCKS = {
  'no-broker': 'every other broker has a replica already, or is down, drained or full',
  racks: 'a move would put more replicas in one rack',
  'no-leader': 'there is no leader to copy from',
  'min-isr': 'min.insync.replicas could not be met',
  reassigning: 'a reassignment that the balancer did not start is in progress',
  postponed:
    'the last move was cancelled or timed out, and is tried again later; pause and resume the balancer to try now',
} as const

type Block = keyof typeof BLOCKS

const PARTITIONS_PER_STEP = 64

/** Plans the balancer's next moves for the committed metadata. */
export function* planMoves(input: PlanInput): Steps<Plan> {
  const { image, config, statuses, diskUse } = input
  const survey = yield* surveyCluster(image)
  const { isLeaving, goals, obstacles } = chooseGoals(input, survey)
  const blocked = new BlockedPartitions()
  const partitions = yield* listCandidates(input, survey, isLeaving, blocked)
  const brokers = [...image.brokers.values()].sort((a, b) => a.id - b.id)
  const isTarget = ({ id }: BrokerImage) => statuses.get(id) === 'active'
  const incomingBytes = sumIncomingBytes(survey, diskUse)
  const next = yield* planNextMoves({
    partitions,
    targets: brokers.filter(isTarget).map((broker) => {
      const space = diskUse.spaceOf(broker.id, config)
      const roomBytes = space && space.roomBytes - (incomingBytes.get(broker.id) ?? 0)
      return { ...placeOf(broker), totalBytes: space?.totalBytes, roomBytes }
    }),
    others: brokers.filter((broker) => !isTarget(broker)).map(placeOf),
    goals,
    countTolerance: config.balancerCountTolerancePercent / 100,
    diskTolerance: config.balancerDiskTolerancePercent / 100,
    diskToleranceBytes: config.balancerDiskToleranceBytes,
  })
  for (const { partition, cause } of next.blocked) blocked.add(cause, partition)
  const { minInsyncReplicas } = electionSettings(image, config)
  // During an evacuation, the partitions with the fewest replicas in sync are at most risk, so they move first.
  const inSyncCount = ({ current }: Candidate) => (next.goal === 'evacuation' ? current.isr.length : 0)
  const moves: Move[] = []
  for (const one of next.moves.toSorted((a, b) => inSyncCount(a) - inSyncCount(b))) {
    const { topic, topicId, partition, current, replicas: newReplicas } = one
    const hazard = findHazard(current, newReplicas, minInsyncReplicas(topic))
    if (hazard !== undefined) blocked.add(hazard, one)
    else if (newReplicas.join() !== current.replicas.join()) {
      moves.push({ topicId, partition, replicas: current.replicas, newReplicas, goal: next.goal! })
    }
    yield
  }
  for (const [id, count] of config.balancerEnable ? survey.offlineCounts : []) {
    obstacles.push(`broker ${id} has ${count} of its replicas on a failed disk; replace the disk, or drain the broker`)
  }
  // A postponed partition may still need a move, so the cluster does not count as balanced yet.
  if (config.balancerEnable && input.postponed.size > 0) {
    obstacles.push('balancing leaves out partitions whose last move was cancelled or timed out, and tries them later')
  }
  return { moves, blockedCount: blocked.count, obstacles: [...obstacles, ...blocked.describe()] }
}

interface Survey {
  /** The ids of the brokers that have replicas, including brokers that are no longer registered. */
  readonly holders: ReadonlySet<number>
  /** The number of replicas in failed log directories, by broker. */
  readonly offlineCounts: ReadonlyMap<number, number>
  /** The partitions that are being reassigned, by `partitionKey`. `isOwn` is false if an operator started that. */
  readonly reassigning: ReadonlyMap<
    string,
    { readonly topicId: Uuid; readonly partition: number; readonly current: PartitionImage; readonly isOwn: boolean }
  >
}

function* surveyCluster(image: MetadataImage): Steps<Survey> {
  const started = new Map(readStoredState(image).moves.map((move) => [partitionKey(move), move]))
  const holders = new Set<number>()
  const offlineCounts = new Map<number, number>()
  const reassigning = new Map<string, NonNullable<ReturnType<Survey['reassigning']['get']>>>()
  for (const { id: topicId, partitions } of image.topicsById.values()) {
    for (const [partition, current] of partitions.entries()) {
      current.replicas.forEach((id, index) => {
        holders.add(id)
        const broker = image.brokers.get(id)
        if (broker === undefined || broker.isFenced || isOnline(broker.directoryIds, current.directories[index]!))
          return
        offlineCounts.set(id, (offlineCounts.get(id) ?? 0) + 1)
      })
      if (partition % PARTITIONS_PER_STEP === 0) yield
      if (!isReassigning(current)) continue
      const key = partitionKey({ topicId, partition })
      const move = started.get(key)
      reassigning.set(key, { topicId, partition, current, isOwn: move !== undefined && isInFlight(current, move) })
    }
  }
  return { holders, offlineCounts, reassigning }
}

/** Decides which brokers are evacuated, and whether the cluster is calm enough to be balanced. */
function chooseGoals({ config, statuses, plansDisks }: PlanInput, { holders, reassigning }: Survey) {
  const obstacles: string[] = []
  // A broker that is down and has no replicas, such as one that was replaced earlier, is not an outage.
  const withReplicas = (...wanted: BrokerStatus[]) => brokersWith(statuses, ...wanted).filter((id) => holders.has(id))
  const absent = withReplicas('down', 'dead')
  const brokerCount = absent.length + brokersWith(statuses, 'active', 'cordoned').length
  const absentMax = Math.max(1, Math.floor((brokerCount * config.balancerMaxDownBrokersPercent) / 100))
  const isOutage = absent.length > absentMax
  const down = withReplicas('down')
  if (config.balancerEnable) {
    if (isOutage) {
      obstacles.push(
        `brokers ${absent.join(', ')} are down, which is more than balancer.max.down.brokers.percent allows, so none is replaced; drain those that will not return`,
      )
    } else if (down.length > 0) obstacles.push(`balancing waits for brokers that are down: ${down.join(', ')}`)
    if ([...reassigning.values()].some(({ isOwn }) => !isOwn)) {
      obstacles.push('balancing waits for reassignments that the balancer did not start')
    }
  }
  const isCalm = config.balancerEnable && obstacles.length === 0
  const goals: Goal[] = isCalm ? ['racks', 'replicas', 'leaders', ...(plansDisks ? (['disks'] as const) : [])] : []
  const isLeaving = (id: number) => {
    const status = statuses.get(id)
    if (status === undefined) return config.balancerEnable || config.balancerDrainBrokers.includes(String(id))
    return status === 'draining' || (status === 'dead' && config.balancerEnable && !isOutage)
  }
  return { isLeaving, goals, obstacles }
}

const NONE: readonly number[] = []

/** Describes every partition to the planner. A partition that is being reassigned counts with its target replicas. */
function* listCandidates(
  { image, config, diskUse, postponed }: PlanInput,
  { holders, reassigning }: Survey,
  isLeaving: (id: number) => boolean,
  blocked: BlockedPartitions,
): Steps<Candidate[]> {
  const candidates: Candidate[] = []
  const leavingIds = new Set([...holders].filter(isLeaving))
  const settings = electionSettings(image, config)
  for (const { id: topicId, name: topic, partitions } of image.topicsById.values()) {
    const isExcluded = matchesTopicPattern(config.balancerExcludeTopics, topic)
    const minInsyncReplicas = settings.minInsyncReplicas(topic)
    const sizes = diskUse.sizesOf(topicId)
    for (const [partition, current] of partitions.entries()) {
      const replicas = targetReplicas(current)
      const isBusy = isReassigning(current)
      const isPostponed = postponed.size > 0 && postponed.has(partitionKey({ topicId, partition }))
      const mustLeave = replicas.some((id) => leavingIds.has(id))
      if (mustLeave && isPostponed) blocked.add('postponed', { topic, partition })
      if (mustLeave && reassigning.get(partitionKey({ topicId, partition }))?.isOwn === false) {
        blocked.add('reassigning', { topic, partition })
      }
      const isMovable = isFullyInSync(current) && minInsyncReplicas <= replicas.length
      candidates.push({
        topic,
        topicId,
        partition,
        current,
        replicas,
        leaving: mustLeave && !isBusy && !isPostponed ? replicas.filter((id) => leavingIds.has(id)) : NONE,
        isPinned: isExcluded || isBusy || isPostponed || mustLeave || !isMovable,
        sizeBytes: sizes?.latest[partition] ?? 0,
        averageBytes: sizes?.average[partition] ?? 0,
      })
      if (partition % PARTITIONS_PER_STEP === 0) yield
    }
  }
  return candidates
}

/** Sums the sizes of the replicas that are being copied to each broker, which its disk report does not yet include. */
function sumIncomingBytes({ reassigning }: Survey, diskUse: PlanInput['diskUse']): Map<number, number> {
  const sums = new Map<number, number>()
  for (const { topicId, partition, current } of reassigning.values()) {
    const sizeBytes = diskUse.sizesOf(topicId)?.latest[partition] ?? 0
    for (const id of current.addingReplicas) sums.set(id, (sums.get(id) ?? 0) + sizeBytes)
  }
  return sums
}

function placeOf(broker: BrokerImage): Place {
  return { id: broker.id, rack: broker.rack, host: machineOf(broker) }
}

/** Counts the partitions that cannot be evacuated, and keeps one example for each cause. */
class BlockedPartitions {
  readonly #names = new Set<string>()
  readonly #causes = new Map<Block, { readonly example: string; count: number }>()

  get count(): number {
    return this.#names.size
  }

  add(cause: Block, { topic, partition }: { readonly topic: string; readonly partition: number }): void {
    const name = `${topic}-${partition}`
    if (this.#names.has(name)) return
    this.#names.add(name)
    const known = this.#causes.get(cause) ?? { example: name, count: 0 }
    known.count += 1
    this.#causes.set(cause, known)
  }

  describe(): string[] {
    return [...this.#causes].map(
      ([cause, { example, count }]) =>
        `${example}${count > 1 ? ` and ${count - 1} more` : ''} cannot move: ${BLOCKS[cause]}`,
    )
  }
}

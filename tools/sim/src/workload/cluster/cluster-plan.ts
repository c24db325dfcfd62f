import type { SeededRandom } from '@ottla/platform/simulated'

/** A fault that is injected into the cluster. */
export type ClusterFault =
  | 'kill'
  | 'pause'
  | 'isolate'
  | 'one-way'
  | 'reset'
  | 'heal'
  | 'delay'
  | 'roll'
  | 'reassign'
  | 'elect'
  | 'controller'
  | 'full disk'
  | 'clock'
  | 'settings'
  | 'move'
  | 'store'
  | 'kill in upload'

/**
 * A fault that destroys one replica's acknowledged records: a power loss, a new disk, bit flips in unflushed data, or
 * the failure of one of two log directories.
 */
export type ClusterLoss = 'power' | 'new disk' | 'rot' | 'failed directory'

/**
 * A lasting fault of one node, during which the cluster must serve its clients without that node. With `loss`, the
 * fault is the data loss injected at the start of the same round of faults, which is left unrepaired.
 */
export type OutageKind =
  'loss' | 'killed' | 'frozen' | 'isolated' | 'full disk' | 'controller without power' | HalfOutage

/** The outages in which a broker keeps running, and must step aside by itself. */
type HalfOutage = 'full logs' | 'cut off' | LinkOutage

/**
 * The faults of the links between one broker and the others: it cannot be connected to, it cannot connect, or its large
 * messages are lost, either those that it sends or all.
 */
export const LINK_OUTAGES = ['unreachable', 'cannot connect', 'large sends lost', 'large messages lost'] as const
type LinkOutage = (typeof LINK_OUTAGES)[number]

export interface ClusterTurn {
  /**
   * An outage that begins before the round's other faults and outlasts them. `continued` keeps the outage of the
   * previous round.
   */
  readonly outage?: OutageKind | 'continued'
  /** A data loss on one broker at the start of the round. No other broker is killed until it is repaired. */
  readonly loss: ClusterLoss | undefined
  readonly faults: readonly ClusterFault[]
}

/** An application that runs in addition to the plain producers and consumers. */
export type ClusterWorkName = 'exactly once' | 'group' | 'topics' | 'compaction' | 'share' | 'queue'

export interface ClusterPlan {
  readonly brokerIds: readonly number[]
  readonly controllerIds: readonly number[]
  /** The feature levels that the cluster is formatted with. */
  readonly release: '3.9' | 'newest'
  /** The number of partitions that clients write to continuously. */
  readonly partitionCount: number
  /**
   * The number of additional partitions that get records only before and after all faults, so that no failed write
   * reveals a broken disk.
   */
  readonly idlePartitionCount: number
  /** When the run checks that no operation fails on a healthy cluster, or `undefined` to skip that check. */
  readonly healthCheck: 'before faults' | 'after faults' | undefined
  readonly replicationFactor: number
  /** Whether each broker has two log directories. */
  readonly hasTwoDirectories: boolean
  readonly work: ClusterWorkName | undefined
  readonly settings: Readonly<Record<string, string>>
  /** Further settings of single brokers. */
  readonly brokerSettings?: ReadonlyMap<number, Readonly<Record<string, string>>>
  /** A factor for the duration of faults and the time between them; 1 by default. */
  readonly timeScale?: number
  /** The settings that make a topic tiered. If they are set, the cluster has an object store. */
  readonly tieredSettings?: Readonly<Record<string, string>>
  /** The skew and rate of each node's wall clock. */
  readonly clocks: ReadonlyMap<number, { readonly clockSkewMs: number; readonly clockRate: number }>
  /** Broker links that are slow from the start, so that followers lag when their leader fails. */
  readonly slowLinks: readonly { readonly from: number; readonly to: number; readonly slowestMs: number }[]
  readonly turns: readonly ClusterTurn[]
}

const FAULTS: readonly ClusterFault[] = [
  'kill',
  'kill',
  'kill',
  'pause',
  'isolate',
  'one-way',
  'reset',
  'heal',
  'delay',
  'roll',
  'reassign',
  'elect',
  'controller',
  'full disk',
  'clock',
  'settings',
]
/** Faults that end a process without a clean shutdown. */
const KILLING: readonly ClusterFault[] = ['kill', 'full disk']

export const RACKS = 3

/** Returns the rack of a broker or client, so that some clients fetch from a follower in their rack. */
export function rackOf(id: number): string {
  return `rack-${id % RACKS}`
}

/** With a shorter `replica.lag.time.max.ms`, a slow link alone may remove a follower from the ISR. */
const HEALTHY_LAG_MS_MIN = 3_000

export function drawClusterPlan(random: SeededRandom, releases: readonly ClusterPlan['release'][]): ClusterPlan {
  const layout = random.fork('layout')
  let plan = drawPlainPlan(random)
  if (layout.chance(0.3)) plan = withCombinedNodes(plan)
  if (layout.chance(0.3)) plan = withTwoDirectories(plan, layout)
  // Roll segments by time in some runs, because most logs would otherwise have only one segment.
  if (layout.chance(0.3)) plan = { ...plan, settings: { ...plan.settings, 'log.roll.ms': '500' } }
  plan = { ...plan, release: random.fork('release').pick(releases) }
  return withHealthCheck(withOutages(plan, random.fork('outages')), random.fork('health'))
}

/** Without eligible leader replicas, an unreachable leader must notice its fault while its followers are still in the ISR. */
const HANDOVER_LAG_MS_MIN = 8_000

/** Starts half of the turns that have neither an outage nor a data loss with a half-broken broker. */
export function withHalfOutages(plan: ClusterPlan, random: SeededRandom): ClusterPlan {
  if (plan.replicationFactor < 3) return plan
  const kinds: HalfOutage[] = ['full logs']
  if (plan.release === 'newest' || Number(plan.settings['replica.lag.time.max.ms']) >= HANDOVER_LAG_MS_MIN)
    kinds.push(...LINK_OUTAGES)
  else kinds.push('cannot connect')
  if (plan.controllerIds.length >= 3 || !plan.brokerIds.includes(plan.controllerIds[0]!)) kinds.push('cut off')
  const turns = plan.turns.map((turn) =>
    (turn.outage ?? turn.loss) === undefined && random.chance(0.5) ? { ...turn, outage: random.pick(kinds) } : turn,
  )
  return { ...plan, turns }
}

function withOutages(plan: ClusterPlan, random: SeededRandom): ClusterPlan {
  const isCombined = plan.brokerIds.includes(plan.controllerIds[0]!)
  const hasSpareController = plan.controllerIds.length >= 3
  const hasSpareBroker = plan.replicationFactor > 1 && (hasSpareController || !isCombined)
  const kinds: OutageKind[] = [
    ...(hasSpareBroker ? (['killed', 'frozen', 'isolated', 'full disk', 'full disk'] as const) : []),
    ...(hasSpareController && !isCombined ? (['controller without power'] as const) : []),
  ]
  const drawOutage = ({ loss }: ClusterTurn, previous: ClusterTurn | undefined): ClusterTurn['outage'] => {
    // Without eligible leader replicas (Kafka 3.9), other faults could leave the replica in the failed log directory as
    // the last one in the ISR. Treating the failure as an outage prevents that, because the other faults then wait
    // until the replica has left the ISR.
    if (loss === 'failed directory') return plan.release === '3.9' || random.chance(0.5) ? 'loss' : undefined
    if (loss !== undefined) return hasSpareBroker && random.chance(0.2) ? 'loss' : undefined
    // Do not extend an outage into the next round of faults if it was a data loss. A broker killed in that round could
    // count as a second replica that lost data.
    const mayContinue = previous?.outage !== undefined && previous.outage !== 'loss'
    if (mayContinue && random.chance(0.5)) return 'continued'
    return kinds.length > 0 && random.chance(0.3) ? random.pick(kinds) : undefined
  }
  const turns: ClusterTurn[] = []
  for (const turn of plan.turns) {
    const outage = drawOutage(turn, turns.at(-1))
    turns.push(outage === undefined ? turn : { ...turn, outage })
  }
  const hasIdle = turns.some(({ outage }) => outage !== undefined) || random.chance(0.2)
  return { ...plan, turns, idlePartitionCount: hasIdle ? 2 : 0 }
}

function withHealthCheck(plan: ClusterPlan, random: SeededRandom): ClusterPlan {
  if (Number(plan.settings['replica.lag.time.max.ms']) < HEALTHY_LAG_MS_MIN || random.chance(0.5)) return plan
  const isAfter = plan.work === 'exactly once' && random.chance(0.3)
  // Over slow links, the previous transaction may take longer to complete than a leader waits by default (100 ms), so
  // most runs raise that limit.
  const settings = {
    ...plan.settings,
    'add.partitions.to.txn.retry.backoff.max.ms': random.pick(['100', '1500', '1500']),
  }
  return { ...plan, settings, healthCheck: isAfter ? 'after faults' : 'before faults' }
}

/**
 * Makes the first brokers controllers too. A controller failure is then also a broker failure, and these disks hold
 * votes that must not be lost.
 */
function withCombinedNodes(plan: ClusterPlan): ClusterPlan {
  const clocks = new Map([...plan.clocks].filter(([id]) => plan.brokerIds.includes(id)))
  const turns = plan.turns.map(({ loss, faults }): ClusterTurn => {
    const others = faults.filter((fault) => fault !== 'controller')
    return { loss: loss === 'new disk' ? 'power' : loss, faults: others }
  })
  return { ...plan, controllerIds: plan.brokerIds.slice(0, plan.controllerIds.length), clocks, turns }
}

function withTwoDirectories(plan: ClusterPlan, random: SeededRandom): ClusterPlan {
  const turns = plan.turns.map(({ loss, faults }): ClusterTurn => {
    const moves = Array.from({ length: random.integer(3) }, () => 'move' as const)
    const isFailed = loss !== undefined && random.chance(0.6)
    return { loss: isFailed ? 'failed directory' : loss, faults: random.shuffled([...faults, ...moves]) }
  })
  return { ...plan, hasTwoDirectories: true, turns }
}

/** Generates a plan with dedicated controllers and one log directory per broker. */
function drawPlainPlan(random: SeededRandom): ClusterPlan {
  const brokerCount = random.pick([1, 2, 3, 3, 3, 3, 4, 5, 7])
  const controllerCount = random.pick([1, 2, 3, 3, 5])
  const brokerIds = Array.from({ length: brokerCount }, (_, index) => index + 1)
  const controllerIds = Array.from({ length: controllerCount }, (_, index) => brokerCount + index + 1)
  const links = brokerIds.flatMap((from) => brokerIds.filter((to) => to !== from).map((to) => ({ from, to })))
  const replicationFactor = Math.min(3, brokerCount)
  const minIsr = String(Math.min(2, replicationFactor))
  return {
    brokerIds,
    controllerIds,
    release: 'newest',
    partitionCount: 2,
    idlePartitionCount: 0,
    healthCheck: undefined,
    replicationFactor,
    hasTwoDirectories: false,
    work: random.pick([undefined, 'exactly once', 'exactly once', 'group', 'topics', 'compaction'] as const),
    settings: {
      'min.insync.replicas': minIsr,
      'auto.create.topics.enable': 'false',
      'offsets.topic.num.partitions': '2',
      'offsets.topic.replication.factor': String(replicationFactor),
      'transaction.state.log.num.partitions': '2',
      'transaction.state.log.replication.factor': String(replicationFactor),
      'transaction.state.log.min.isr': minIsr,
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
      'group.initial.rebalance.delay.ms': '50',
      'log.cleaner.backoff.ms': '500',
      'log.cleaner.io.buffer.size': '32768',
      'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
      'broker.session.timeout.ms': '3000',
      'broker.heartbeat.interval.ms': '500',
      'replica.lag.time.max.ms': String(1_000 + random.integer(9_000)),
      'replica.socket.timeout.ms': '2000',
      'replica.fetch.backoff.ms': '200',
      'num.replica.fetchers': String(1 + random.integer(2)),
      'log.segment.bytes': '1048576',
    },
    clocks: new Map(
      [...brokerIds, ...controllerIds]
        .filter(() => random.chance(0.2))
        .map((id) => [id, { clockSkewMs: random.between([-60_000, 60_000]), clockRate: random.between([0.99, 1.01]) }]),
    ),
    slowLinks: links.filter(() => random.chance(0.5)).map((link) => ({ ...link, slowestMs: 1 + random.integer(200) })),
    turns: Array.from({ length: 1 + random.integer(3) }, () => {
      // Inject data loss only if partitions have more than one replica.
      const mayLose = replicationFactor > 1 && random.chance(0.5)
      const loss = mayLose ? random.pick(['power', 'power', 'new disk', 'rot'] as const) : undefined
      const drawn = Array.from({ length: 2 + random.integer(5) }, () => random.pick(FAULTS))
      return { loss, faults: loss === undefined ? drawn : drawn.filter((fault) => !KILLING.includes(fault)) }
    }),
  }
}

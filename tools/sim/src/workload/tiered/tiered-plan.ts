import type { SeededRandom } from '@ottla/platform/simulated'
import { type ClusterFault, type ClusterLoss, type ClusterPlan, drawClusterPlan } from '../cluster/cluster-plan.ts'

/**
 * A fault or an operator's action in a short run.
 * - `delete records` and `expire` move the log start offset, with DeleteRecords and with `retention.ms`.
 * - `stall in upload` freezes a broker at the end of an upload until the next leader gives that copy up.
 */
export type TieredFault =
  ClusterFault | 'delete records' | 'delete records on slow disks' | 'expire' | 'stall in upload'

export interface TieredTurn {
  /**
   * How one replica loses records. With `unclean election`, a broker is down during the round's faults, and is then
   * elected while all others are down.
   */
  readonly loss: ClusterLoss | 'unclean election' | undefined
  readonly faults: readonly TieredFault[]
}

/** The script of a short run. */
export interface TieredScript {
  readonly turns: readonly TieredTurn[]
  /** The action that must empty the store at the end. */
  readonly ending: 'delete topic' | 'turn tiering off' | 'delete records'
  /** The faults that are injected just before that action. */
  readonly lastFaults: readonly TieredFault[]
}

export interface TieredPlan extends ClusterPlan {
  /** Undefined in a long run, which plays the turns of the `cluster` workload. */
  readonly script?: TieredScript
}

/** A long run costs as much as ten short ones. */
const LONG_SHARE = 0.02
/** Record timestamps advance by a day in each simulated second, so that skewed clocks hardly affect retention. */
export const TIMESTAMP_SPEED = 86_400

const STORE_FAULTS: readonly TieredFault[] = ['store', 'store', 'store', 'delete records', 'expire']
const MILD_FAULTS: readonly TieredFault[] = ['pause', 'isolate', 'one-way', 'reset', 'delay', 'elect', 'clock']
const KILLING_FAULTS: readonly TieredFault[] = ['kill', 'kill in upload', 'kill in upload', 'kill in upload']

export function drawTieredPlan(parent: SeededRandom): TieredPlan {
  const random = parent.fork('tiering')
  const plan = random.chance(LONG_SHARE) ? drawLongPlan(parent, random) : drawShortPlan(random)
  return {
    ...plan,
    settings: {
      'remote.log.storage.url': 's3://bucket/cluster',
      ...(random.chance(0.3) && {
        'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
      }),
      'follower.fetch.last.tiered.offset.enable': String(random.chance(0.5)),
      'log.initial.task.delay.ms': '100',
      ...plan.settings,
    },
  }
}

function drawLongPlan(parent: SeededRandom, random: SeededRandom): TieredPlan {
  const plan = drawClusterPlan(parent, ['3.9', 'newest', 'newest'])
  const turns = plan.turns.map((turn) => {
    const kinds: ClusterFault[] = turn.loss === undefined ? ['store', 'store', 'kill in upload'] : ['store']
    const added = Array.from({ length: 1 + random.integer(2) }, () => random.pick(kinds))
    return { ...turn, faults: random.shuffled([...turn.faults, ...added]) }
  })
  return {
    ...plan,
    turns,
    work: plan.work === 'compaction' ? 'topics' : plan.work,
    settings: {
      ...plan.settings,
      'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
      'remote.log.manager.task.interval.ms': random.pick(['200', '1000']),
      'log.retention.check.interval.ms': random.pick(['100', '1000']),
      'log.segment.delete.delay.ms': '1000',
    },
    tieredSettings: {
      'remote.storage.enable': 'true',
      'segment.index.bytes': random.pick(['72', '240']),
      'index.interval.bytes': random.pick(['500', '2000']),
      'local.retention.bytes': random.pick(['1', '1', '20000']),
    },
  }
}

function drawShortPlan(random: SeededRandom): TieredPlan {
  const [brokerCount, replicationFactor] = random.pick([
    [1, 1],
    [2, 2],
    [2, 2],
    [2, 2],
    [3, 2],
    [3, 2],
    [3, 3],
    [3, 3],
    [3, 3],
  ] as const)
  const brokerIds = Array.from({ length: brokerCount }, (_, index) => index + 1)
  const minIsr = replicationFactor === 3 ? '2' : '1'
  const hasTwoDirectories = random.chance(0.1)
  const links = brokerIds.flatMap((from) => brokerIds.filter((to) => to !== from).map((to) => ({ from, to })))
  // Replicas that roll after different times have different segment borders.
  const drawRollMs = () => String(TIMESTAMP_SPEED * (200 + random.integer(800)))
  return {
    brokerIds,
    controllerIds: [brokerCount + 1],
    release: 'newest',
    partitionCount: random.pick([1, 1, 2]),
    idlePartitionCount: 0,
    healthCheck: undefined,
    replicationFactor,
    hasTwoDirectories,
    work: undefined,
    timeScale: 0.3,
    settings: {
      'min.insync.replicas': minIsr,
      'offsets.topic.replication.factor': String(replicationFactor),
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
      'rlmm.config.remote.log.metadata.topic.min.isr': minIsr,
      'remote.log.manager.task.interval.ms': random.pick(['200', '400']),
      'log.retention.check.interval.ms': random.pick(['100', '300']),
      'log.segment.delete.delay.ms': random.pick(['0', '300']),
      'log.cleaner.enable': 'false',
      'metadata.max.idle.interval.ms': '0',
      'broker.session.timeout.ms': '900',
      'broker.heartbeat.interval.ms': '400',
      'replica.lag.time.max.ms': String(700 + random.integer(800)),
      'replica.socket.timeout.ms': '1000',
      'replica.fetch.backoff.ms': '150',
    },
    brokerSettings: new Map(brokerIds.map((id) => [id, { 'log.roll.ms': drawRollMs() }])),
    tieredSettings: {
      'remote.storage.enable': 'true',
      'internal.segment.bytes': random.pick(['1000', '100000']),
      'index.interval.bytes': '200',
      'local.retention.bytes': random.pick(['1', '1', '1', '1000']),
    },
    clocks: new Map(),
    slowLinks: links.filter(() => random.chance(0.3)).map((link) => ({ ...link, slowestMs: 1 + random.integer(40) })),
    turns: [],
    script: drawScript(random, replicationFactor, hasTwoDirectories),
  }
}

function drawScript(random: SeededRandom, replicationFactor: number, hasTwoDirectories: boolean): TieredScript {
  const harmless: TieredFault[] = [
    ...STORE_FAULTS,
    ...STORE_FAULTS,
    ...(hasTwoDirectories ? (['move', 'move', 'move', 'move'] as const) : []),
  ]
  const mild: TieredFault[] = [...harmless, ...MILD_FAULTS, 'reassign', 'reassign', 'roll', 'controller']
  const all: TieredFault[] = [
    ...mild,
    ...KILLING_FAULTS,
    'stall in upload',
    'stall in upload',
    'full disk',
    'delete records on slow disks',
  ]
  const drawFaults = (kinds: readonly TieredFault[], count: number) =>
    Array.from({ length: count }, () => random.pick(kinds))
  // With `min.insync.replicas=1`, the loss of a disk may lose acknowledged records.
  const losses: TieredTurn['loss'][] = [
    undefined,
    undefined,
    ...(replicationFactor > 1 ? (['unclean election'] as const) : []),
    ...(replicationFactor > 2 ? (['power', 'new disk', 'new disk'] as const) : []),
  ]
  const turns = Array.from({ length: random.pick([1, 1, 2]) }, (): TieredTurn => {
    const loss = random.pick(losses)
    const kinds = loss === undefined ? all : loss === 'unclean election' ? harmless : mild
    return { loss, faults: drawFaults(kinds, 3 + random.integer(4)) }
  })
  // The segments that lost an unclean election may end above the log's end, and DeleteRecords then leaves them.
  const mayDeleteRecords = turns.every(({ loss }) => loss !== 'unclean election') && random.chance(0.3)
  return {
    turns,
    ending: mayDeleteRecords ? 'delete records' : random.chance(0.75) ? 'delete topic' : 'turn tiering off',
    lastFaults: drawFaults(['store', 'store', 'kill in upload', 'isolate', 'pause', 'one-way'], random.integer(3)),
  }
}

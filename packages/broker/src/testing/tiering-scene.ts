import type { LogFields } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { newUuid } from '@ottla/protocol'
import { RemoteMetadata, type RemoteMetadataEvent, type RemoteSegment } from '@ottla/tiered-storage'
import { RemoteLog } from '../tiered/remote-log.ts'
import { TieringMeter } from '../tiered/tiering-metrics.ts'

export const ORDERS = { topic: 'orders', topicId: 'q9cVnW3kS1u0bXh2dGZpZQ', partition: 0 }

/**
 * Builds the surroundings of one tiering task from plain objects, so that a test can set up states and races that a
 * whole cluster rarely reaches. The local log has the offsets 30 to 59, in segments of ten offsets and 100 bytes.
 */
function createScene(world: World) {
  const node = world.node('broker')
  const { clock, random, metrics, disk } = node.platform
  const state = new RemoteMetadata()
  const logged: LogFields[] = []
  const at = (level: string) => (fields: LogFields, message: string) => void logged.push({ ...fields, level, message })
  const logger = { info: at('info'), warn: at('warn'), error: at('error') }
  const stop = new AbortController()
  const closed = [30, 40].map((baseOffset) => ({ baseOffset, endOffset: baseOffset + 10, sizeBytes: 100 }))
  const log = {
    config: {
      tiering: { isCopying: true },
      segmentMs: Infinity,
      isDeleted: true,
      retentionMs: Infinity,
      retentionBytes: Infinity,
    },
    epochs: [{ epoch: 1, startOffset: 0 }],
    servedStartOffset: 0,
    logStartOffset: 30,
    lastStableOffset: 60,
    highWatermark: 60,
    logEndOffset: 60,
    sizeBytes: 300,
    closedSegmentsFrom: (offset: number) => closed.filter(({ endOffset }) => endOffset > offset),
    ageOfSegmentAt: () => 0,
    epochAt: (offset: number): number => log.epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? -1,
    incrementLogStartOffset(offset: number): void {
      log.servedStartOffset = Math.max(log.servedStartOffset, offset)
    },
  }
  const requestError = (): string | undefined => (partition.isLeader ? undefined : 'NOT_LEADER_OR_FOLLOWER')
  const partition = {
    ...ORDERS,
    log,
    leaderEpoch: 5,
    isLeader: true,
    requestError,
    get isOnlineLeader(): boolean {
      return this.requestError() === undefined
    },
  }
  const metadata = {
    isLoaded: () => true,
    mayLackRecords: () => false,
    refresh: () => Promise.resolve(),
    segmentsOf: () => state.partition(ORDERS),
    async write(_: unknown, events: RemoteMetadataEvent[]) {
      for (const event of events) state.apply(event, 0)
    },
  }
  const image = { brokers: new Map(), topicsById: new Map(), topicsByName: new Map(), configs: new Map() }
  const config = {}
  const storage = { objects: { isFileSystem: false } }
  const meter = new TieringMeter(metrics, () => [])
  const checks = { isLeader: async () => true, isDeleted: async () => true }
  const context = {
    brokerId: 1,
    clock,
    random,
    metrics,
    disk,
    logger,
    failureLogger: logger,
    meter,
    metadata,
    storage,
    checks,
    signal: stop.signal as AbortSignal,
    config: () => config,
    image: () => image,
  }
  const remote = new RemoteLog(partition as never, context as never, new Set())

  /** Records a remote segment of ten offsets and 100 bytes. */
  const add = (startOffset: number, { epoch = 1, ...fields }: Partial<RemoteSegment> & { epoch?: number } = {}) => {
    const segment: RemoteSegment = {
      partition: ORDERS,
      id: newUuid(random),
      startOffset,
      endOffset: startOffset + 9,
      brokerId: 1,
      maxTimestampMs: startOffset,
      eventTimestampMs: 0,
      epochs: [{ epoch, startOffset }],
      sizeBytes: 100,
      customMetadata: null,
      state: 'copy-finished',
      isTxnIndexEmpty: true,
      ...fields,
    }
    state.apply({ type: 'segment', segment }, 0)
    return segment
  }
  const recorded = () => Array.from(remote.segments?.segments() ?? [], (one) => `${one.startOffset} ${one.state}`)
  const sleep = (delayMs: number) => world.sleep(delayMs)
  const counts = meter.of(ORDERS.topic)
  return {
    world,
    node,
    context,
    remote,
    log,
    metadata,
    state,
    storage,
    image,
    config,
    counts,
    logged,
    stop,
    add,
    recorded,
    sleep,
  }
}

/** Runs `body` in the simulated time of a new scene. */
export function playTiering(body: (scene: ReturnType<typeof createScene>) => Promise<void>): Promise<void> {
  const world = new World(1)
  const scene = createScene(world)
  return world.run(() => body(scene))
}

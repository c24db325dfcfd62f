import { BadRecordError } from '@ottla/client'
import { backoffAfter, nextTurn } from '@ottla/platform'
import type { SourceContext, SourcePlugin, SourceTask } from '../../define/connector.ts'
import { addRemedy } from '../../error-text.ts'
import { type SourceRecord, type SourceRecordInput, sourceRecord } from '../../record.ts'
import { finalError } from '../outage-policy.ts'
import type { EncodedRecord, Pipeline, Stage } from '../pipeline.ts'
import type { TaskScope } from '../task-scope.ts'
import { Tolerance } from '../tolerance.ts'
import { pause } from '../waiting.ts'
import { AtLeastOnce } from './at-least-once.ts'
import { type Delivery, formatSourcePosition, type SourceBatch } from './delivery.ts'
import { ExactlyOnce } from './exactly-once.ts'

/** The bounds of the exponential backoff between empty polls. */
const IDLE_MIN_MS = 10
const IDLE_MAX_MS = 250
/** With the 20 seconds after which a call counts as waiting, a hang shows within half a minute. */
const PING_EVERY_MS = 5_000

const POLL: Stage = { name: 'TASK_POLL', className: 'org.apache.kafka.connect.source.SourceTask', label: 'The source' }
const BAD_POLL_REMEDY =
  'The worker cannot skip a failed poll, which may have read other items too. To skip one item, pass it to context.reportBadItem instead of throwing, and set errors.tolerance=all'

/** Runs a source task until it is stopped or fails. */
export async function runSource(scope: TaskScope, plugin: SourcePlugin, pipeline: Pipeline): Promise<void> {
  const { spec, host } = scope
  const tolerance = new Tolerance(scope, { pipeline, formatSourcePosition })
  const { producerDefaults = {} } = plugin
  const delivery: Delivery =
    spec.transactionalId === undefined
      ? new AtLeastOnce(scope, producerDefaults, tolerance)
      : await ExactlyOnce.open(scope, producerDefaults)
  watchProducer(scope)
  const context: SourceContext = {
    ...scope.context,
    offsetOf: (partition) => host.readOffset(partition),
    reportBadItem: async (position, error) => {
      try {
        tolerance.failed({ item: sourceRecord({ ...position, topic: '' }), stage: POLL, error })
      } catch (fatal) {
        // The task may ignore the rejection.
        scope.fail(fatal)
        throw fatal
      }
    },
    listGapsOf: (connector) => host.listGapsOf(connector),
    storeOffset:
      spec.transactionalId === undefined
        ? (place) => scope.gaps.afterStored(() => host.storeOffsets([place]))
        : undefined,
    transaction: delivery.transaction,
  }
  const encode = (record: SourceRecord) => {
    const changed = pipeline.transform(record)
    return changed && pipeline.encode(changed)
  }
  const encodeEach = async (group: readonly SourceRecord[]) => {
    const encoded: EncodedRecord[] = []
    for (const record of group) encoded.push(await pipeline.encode(record))
    return encoded
  }
  const encodeAll = async (records: readonly SourceRecord[]): Promise<SourceBatch['encoded']> => {
    if (pipeline.mappers.length === 0) return tolerance.convertAll(records, encode)
    const changed = await tolerance.convertAll(records, (record) => pipeline.transform(record))
    const groups = await tolerance.mapAll(records, changed)
    return tolerance.convertAll<SourceBatch['encoded'][number]>(records, (_record, index) => {
      const group = groups[index]
      if (!group?.length) return null
      return group.length === 1 ? pipeline.encode(group[0]!) : encodeEach(group)
    })
  }
  scope.signal.throwIfAborted()
  const task = await scope.call('start', () => plugin.startTask(spec.task, context))
  let stopping: Promise<void> | undefined
  const stop = () => (stopping ??= scope.attempt('stop', () => scope.call('stop', () => task.stop?.())))
  // After a failed ping, the poll may never return, and each restart would leak a connection.
  scope.onClose(() => void (scope.failure && stop()))
  try {
    host.started()
    delivery.begin(task)
    if (task.ping !== undefined) pingRegularly(scope, task).catch((error: unknown) => scope.fail(error))
    for await (const polled of polls(scope, task, delivery)) {
      const records = polled.map(sourceRecord)
      const encoded = records.length === 0 ? [] : await encodeAll(records)
      await delivery.send({ polled, records, encoded, reached: task.currentOffsets?.() ?? [] })
    }
  } catch (error) {
    scope.fail(error)
  }
  if (!scope.isClosed) await scope.attempt('last commit', () => delivery.end())
  await stop()
}

function watchProducer({ brokers, counters }: TaskScope): void {
  let written = 0
  brokers.watch('producer', {
    effect: 'the brokers do not acknowledge its records',
    isInDoubt: () => {
      const before = written
      written = counters.get('written')
      return written === before && counters.get('active') > 0
    },
  })
}

/** Without a ping, neither a long poll nor an empty one of a client that gets its data pushed can be told from a hang. */
async function pingRegularly(scope: TaskScope, task: SourceTask): Promise<void> {
  const { clock, counters, signal } = scope
  for (let readCount = 0; !signal.aborted; await pause(clock, PING_EVERY_MS, signal)) {
    const before = readCount
    readCount = counters.get('read')
    if (readCount !== before || scope.isPaused) continue
    await scope.call('ping', () => scope.limit(task.ping!()))
    scope.noteLogin('connector')
    if (scope.renewCall('poll')) counters.set('caughtUpToMs', clock.now())
  }
}

async function* polls(
  scope: TaskScope,
  task: SourceTask,
  delivery: Delivery,
): AsyncGenerator<readonly SourceRecordInput[]> {
  const { clock, signal, changes, counters } = scope
  const poll = createPoller(scope, task)
  let idleCount = 0
  while (!signal.aborted) {
    const sinceMs = clock.monotonicMs()
    const polled = scope.isPaused ? [] : await poll()
    const tookMs = clock.monotonicMs() - sinceMs
    if (scope.isPaused) {
      await delivery.idle()
      await changes.until(() => !scope.isPaused || signal.aborted)
    }
    if (scope.isClosed || scope.isPaused || scope.failure !== undefined) return
    if (polled.length > 0) {
      counters.add('read', polled.length)
      counters.record('batchSize', polled.length)
      counters.record('batchMs', tookMs)
      idleCount = 0
    }
    yield polled
    if (polled.length > 0 || tookMs >= IDLE_MAX_MS) await nextTurn(clock)
    else {
      const idleMs = backoffAfter(++idleCount, { backoffMs: IDLE_MIN_MS, backoffMaxMs: IDLE_MAX_MS })
      await pause(clock, Math.max(1, idleMs - tookMs), signal)
    }
  }
}

/** Returns a function that polls the task. During a backoff it returns no records, so that an open transaction still ends. */
function createPoller(scope: TaskScope, task: SourceTask): () => Promise<readonly SourceRecordInput[]> {
  const { clock, counters, waits } = scope
  let retry: { readonly atMs: number; readonly failureCount: number } | undefined
  return async () => {
    if (retry !== undefined && clock.monotonicMs() < retry.atMs) return []
    try {
      const polled = (await scope.call('poll', () => (task.ping ? task.poll() : scope.limit(task.poll())))) ?? []
      retry = undefined
      waits.set('call', null)
      // A task that is stopping or waiting can return without having reached its source.
      if (polled.length > 0 || !(scope.signal.aborted || waits.isWaiting)) {
        counters.set('caughtUpToMs', findSourceTime(polled) ?? clock.now())
        scope.noteLogin('connector')
      }
      return polled
    } catch (error) {
      if (error instanceof BadRecordError) throw finalError(addRemedy(error.message, BAD_POLL_REMEDY), error)
      const failureCount = (retry?.failureCount ?? 0) + 1
      retry = { atMs: clock.monotonicMs() + scope.planRetry('poll', error, failureCount), failureCount }
      return []
    }
  }
}

/** Returns when the last record of a batch arose. Debezium's change events have that time in `source.ts_ms`. */
function findSourceTime(records: readonly SourceRecordInput[]): number | undefined {
  for (let index = records.length - 1; index >= 0; index -= 1) {
    const record = records[index]
    const timeMs = (record?.value as { source?: { ts_ms?: unknown } } | null)?.source?.ts_ms ?? record?.timestamp
    if (typeof timeMs === 'number' && timeMs > 0) return timeMs
  }
  return undefined
}

import { countGaps } from '@ottla/platform/gaps'
import type { Sensor, Statistics } from '../../metrics/sensor.ts'
import type { StoreSensors } from '../../metrics/store-sensors.ts'
import type { StateStore } from '../../state/state-store.ts'
import type { StreamsState } from '../listeners.ts'
import type { RunningInstance } from '../running-instance.ts'
import type { LocalTask } from '../tasks/local-task.ts'
import type { StreamThread } from '../thread/stream-thread.ts'

/** One metric, with the group, name and tags that Kafka Streams uses. */
export interface StreamsMetric {
  /** Kafka's group of the metric, such as `stream-thread-metrics`. */
  readonly group: string
  /** Kafka's name of the metric, such as `process-total`. */
  readonly name: string
  /** The labels of the value, such as its topic. */
  readonly tags: Readonly<Record<string, string>>
  /** The current value. */
  readonly value: number | string
}

type Tags = StreamsMetric['tags']
type Values = Record<string, StreamsMetric['value']>

const kafkaStates: Readonly<Record<StreamsState, string>> = {
  created: 'CREATED',
  rebalancing: 'REBALANCING',
  running: 'RUNNING',
  stopping: 'PENDING_SHUTDOWN',
  stopped: 'NOT_RUNNING',
  failed: 'ERROR',
}
/** The states in the order of Java's enums, because the numeric state metrics report their ordinals. */
const clientStates = ['CREATED', 'REBALANCING', 'RUNNING', 'PENDING_SHUTDOWN', 'NOT_RUNNING', 'PENDING_ERROR', 'ERROR']
const threadStates = ['CREATED', 'STARTING', 'PARTITIONS_REVOKED', 'PARTITIONS_ASSIGNED', 'RUNNING', 'PENDING_SHUTDOWN']
const NS_PER_MS = 1e6

export function readMetrics(
  { instance, pool }: RunningInstance,
  state: StreamsState,
  hasFailed: boolean,
): StreamsMetric[] {
  const name = hasFailed && state === 'stopping' ? 'PENDING_ERROR' : kafkaStates[state]
  const client = { 'client-id': instance.clientId }
  const process = { 'process-id': instance.processId }
  const application = { 'application-id': instance.settings.applicationId }
  return [
    ...group('stream-metrics', client, {
      ...application,
      state: name,
      'topology-description': instance.topology.describe(),
      'alive-stream-threads': pool.threads.filter((thread) => thread.state !== 'PENDING_SHUTDOWN').length,
      'failed-stream-threads': pool.failedCount,
    }),
    ...group(
      'stream-metrics',
      { ...client, ...process, ...application },
      { 'client-state': clientStates.indexOf(name) },
    ),
    ...countGaps(instance.gaps.ledger.list()).flatMap(({ labels, value }) =>
      group('ottla', { ...client, ...labels }, { 'open-gaps': value }),
    ),
    ...pool.threads.flatMap((thread) => {
      const tags = { 'thread-id': thread.name }
      return [
        ...group('stream-thread-metrics', tags, threadValues(thread)),
        ...group(
          'stream-thread-metrics',
          { ...tags, ...process },
          { 'thread-state': threadStates.indexOf(thread.state) },
        ),
        ...group('stream-state-updater-metrics', tags, restoreValues(thread, instance.isPaused())),
        ...[...thread.tasks.open.values()].flatMap((task) => taskMetrics(task, { ...tags, 'task-id': task.task.id })),
      ]
    }),
  ]
}

function threadValues({ sensors, state, startMs }: StreamThread): Values {
  const values: Values = {
    state,
    'thread-start-time': startMs,
    'blocked-time-ns-total': (sensors.poll.valueTotal + sensors.commit.valueTotal) * NS_PER_MS,
    ...pick('process-records', sensors.processRecords, ['avg', 'max']),
    ...pick('task-created', sensors.taskCreated, ['rate', 'total']),
    ...pick('task-closed', sensors.taskClosed, ['rate', 'total']),
    ...pick('tasks-assigned-latency', sensors.assigned, ['avg', 'max']),
    ...pick('tasks-revoked-latency', sensors.revoked, ['avg', 'max']),
    ...pick('tasks-lost-latency', sensors.lost, ['avg', 'max']),
  }
  for (const name of ['poll', 'process', 'punctuate', 'commit'] as const) {
    Object.assign(
      values,
      pick(name, sensors[name], ['rate', 'total', 'ratio']),
      pick(`${name}-latency`, sensors[name], ['avg', 'max']),
    )
  }
  return values
}

function restoreValues({ sensors, tasks }: StreamThread, isPaused: boolean): Values {
  const countOf = (wanted: LocalTask['role']) => [...tasks.open.values()].filter(({ role }) => role === wanted).length
  return {
    'active-restoring-tasks': countOf('restoring'),
    'standby-updating-tasks': isPaused ? 0 : countOf('standby'),
    'standby-paused-tasks': isPaused ? countOf('standby') : 0,
    'restore-records-rate': sensors.restore.read().rate + sensors.standbyUpdate.read().rate,
    ...pick('active-restore', sensors.restore, ['ratio']),
    ...pick('standby-update', sensors.standbyUpdate, ['ratio']),
  }
}

function taskMetrics(local: LocalTask, tags: Tags): StreamsMetric[] {
  const { task, sensors, input } = local
  if (local.role === 'standby')
    return group('stream-task-metrics', tags, pick('update', sensors.restore, ['rate', 'total']))
  const sources = new Set(input?.partitions.map(({ source }) => source.step))
  const node = (name: string) => ({ ...tags, 'processor-node-id': name })
  return [
    ...group('stream-task-metrics', tags, taskValues(local)),
    ...[...task.steps].flatMap((step) =>
      group('stream-processor-node-metrics', node(step.name), {
        ...pick('process', sensors.of(step).process, ['rate', 'total']),
        ...((sources.has(step) || step.children.length === 0) &&
          pick('record-e2e-latency', sensors.of(step).endToEnd, ['avg', 'min', 'max'])),
      }),
    ),
    ...(input?.partitions ?? []).flatMap((one) => topicMetrics('consumed', node(one.source.step.name), one)),
    ...task.sinkTopics.flatMap((one) => topicMetrics('produced', node(one.step), one)),
    ...[...task.stores.values()].flatMap((store) => storeMetrics(store, sensors.ofStore(store.name), tags)),
  ]
}

function storeMetrics(
  store: StateStore,
  { calls, latencies, samples, hits }: StoreSensors,
  tags: Tags,
): StreamsMetric[] {
  if (store.usage === undefined) return []
  const { scope, gauges, cache } = store.usage()
  const values: Values = { ...gauges }
  for (const [name, sensor] of calls) Object.assign(values, pick(name, sensor, ['rate']))
  for (const [name, sensor] of samples) Object.assign(values, pick(name, sensor, ['avg', 'max']))
  for (const [name, sensor] of latencies) {
    const { avg, max } = sensor.read()
    Object.assign(values, { [`${name}-latency-avg`]: avg * NS_PER_MS, [`${name}-latency-max`]: max * NS_PER_MS })
  }
  const cacheTags = { ...tags, 'record-cache-id': store.name }
  return [
    ...group('stream-state-metrics', { ...tags, [`${scope}-state-id`]: store.name }, values),
    ...group('stream-record-cache-metrics', cacheTags, cache ? pick('hit-ratio', hits, ['avg', 'min', 'max']) : {}),
  ]
}

function taskValues({ task, sensors, changelogs, role, watermark }: LocalTask): Values {
  const remaining = role === 'restoring' ? changelogs.map(({ offset, endOffset }) => endOffset - offset) : []
  const values: Values = {
    'cache-size-bytes-total': task.cacheRoom.usedBytes,
    'restore-remaining-records-total': remaining.reduce((sum, count) => sum + count, 0),
    ...pick('restore', sensors.restore, ['rate', 'total']),
    ...pick('active-process', sensors.process, ['ratio']),
    ...pick('dropped-records', sensors.dropped, ['rate', 'total']),
    ...(task.time.isLimited && { watermark: watermark ?? -1, 'late-records-total': task.lateCount }),
    ...pick('enforced-processing', sensors.enforced, ['rate', 'total']),
    ...pick('record-lateness', sensors.lateness, ['avg', 'max']),
  }
  for (const name of ['process', 'punctuate'] as const) {
    const { rate, total, avg, max } = sensors[name].read()
    values[`${name}-rate`] = rate
    values[`${name}-total`] = total
    // Kafka reports the latencies of tasks in nanoseconds, and those of threads in milliseconds.
    values[`${name}-latency-avg`] = avg * NS_PER_MS
    values[`${name}-latency-max`] = max * NS_PER_MS
  }
  return values
}

function topicMetrics(
  direction: 'consumed' | 'produced',
  tags: Tags,
  { topic, recordCount, byteCount }: { topic: string; recordCount: number; byteCount: number },
): StreamsMetric[] {
  const values = { [`records-${direction}-total`]: recordCount, [`bytes-${direction}-total`]: byteCount }
  return group('stream-topic-metrics', { ...tags, topic }, values)
}

function pick(prefix: string, sensor: Sensor, fields: readonly (keyof Statistics)[]): Values {
  const statistics = sensor.read()
  return Object.fromEntries(fields.map((field) => [`${prefix}-${field}`, statistics[field]]))
}

function group(groupName: string, tags: Tags, values: Values): StreamsMetric[] {
  return Object.entries(values).map(([name, value]) => ({ group: groupName, name, tags, value }))
}

/** A worker metric, named after its type and attribute in Kafka's JMX domain `kafka.connect`. */

import type { MetricDefinition } from '@ottla/platform'
import { gapMetrics } from '@ottla/platform/gaps'
import { workMetrics } from '@ottla/platform/internal/work-status'
import type { WorkerGroup } from '../group/worker-group.ts'
import type { Sample, TaskCounters, Total } from '../runtime/task-counters.ts'
import { isTask, type Job } from '../storage/job.ts'
import type { JobState } from '../storage/status-record.ts'
import type { JobRun } from './runs/job-run.ts'
import type { Supervisor } from './runs/supervisor.ts'

export interface Metric<Subject> {
  readonly definition: MetricDefinition
  readonly read: (subject: Subject) => number
}

type Rows<Subject> = Readonly<Record<string, readonly [text: string, read: (subject: Subject) => number]>>

function table<Subject>(type: string, labels: readonly string[], rows: Rows<Subject>): Metric<Subject>[] {
  return Object.entries(rows).map(([attribute, [text, read]]) => {
    const name = `kafka-connect-${type.replace(/^connect-/, '')}-${attribute}`.replaceAll('-', '_')
    const kind = /^total-|-total$|-produce-/.test(attribute) ? 'counter' : 'gauge'
    const kafkaName = `kafka.connect:type=${type}-metrics,name=${attribute}`
    return { definition: { name, kind, unit: unitOf(attribute), labels, text, kafkaName }, read }
  })
}

function unitOf(attribute: string): MetricDefinition['unit'] {
  if (/-(percentage|ratio)$/.test(attribute)) return 'ratio'
  return /-(ms|timestamp)$/.test(attribute) ? 'ms' : 'count'
}

const ratio = (part: number, whole: number) => (whole === 0 ? 0 : part / whole)
const total = (name: Total) => (task: TaskCounters) => task.get(name)
const max = (name: Sample) => (task: TaskCounters) => task.summary(name).max
const average = (name: Sample) => (task: TaskCounters) => ratio(task.summary(name).sum, task.summary(name).count)
const commits = (task: TaskCounters) => task.summary('commitMs').count
const commitAttempts = (task: TaskCounters) => commits(task) + task.get('commitFailures')
const TASK = ['connector', 'task']

export const workerMetrics = (['connector', 'task'] as const).flatMap((kind) => {
  const successes = ({ startups }: Supervisor) => startups[kind].successes
  const failures = ({ startups }: Supervisor) => startups[kind].failures
  const attempts = (worker: Supervisor) => successes(worker) + failures(worker)
  const count = ({ runs }: Supervisor) => [...runs.keys()].filter((job) => isTask(job) === (kind === 'task')).length
  return table<Supervisor>('connect-worker', [], {
    [`${kind}-count`]: [`The ${kind}s on this worker.`, count],
    [`${kind}-startup-attempts-total`]: [`Starts of ${kind}s.`, attempts],
    [`${kind}-startup-success-total`]: [`Starts of ${kind}s that succeeded.`, successes],
    [`${kind}-startup-failure-total`]: [`Starts of ${kind}s that failed.`, failures],
    [`${kind}-startup-success-percentage`]: [
      'The share of starts that succeeded.',
      (worker) => ratio(successes(worker), attempts(worker)),
    ],
    [`${kind}-startup-failure-percentage`]: [
      'The share of starts that failed.',
      (worker) => ratio(failures(worker), attempts(worker)),
    ],
  })
})

export const taskCountMetrics = [
  'total',
  'running',
  'paused',
  'failed',
  'restarting',
  'unassigned',
  'destroyed',
].flatMap((wanted) =>
  table<readonly JobState[]>('connect-worker', ['connector'], {
    [`connector-${wanted}-task-count`]: [
      `The connector's ${wanted} tasks on this worker.`,
      (states) => states.filter((state) => wanted === 'total' || state.toLowerCase() === wanted).length,
    ],
  }),
)

export const rebalanceMetrics = table<{ readonly group: WorkerGroup; readonly nowMs: number }>(
  'connect-worker-rebalance',
  [],
  {
    'completed-rebalances-total': ['Rebalances that this worker has completed.', ({ group }) => group.rebalances.count],
    epoch: ['The generation of the group.', ({ group }) => group.generation],
    rebalancing: ['1 during a rebalance.', ({ group }) => Number(group.isRebalancing)],
    'rebalance-avg-time-ms': [
      'The average duration of a rebalance.',
      ({ group }) => ratio(group.rebalances.totalMs, group.rebalances.count),
    ],
    'rebalance-max-time-ms': ['The duration of the longest rebalance.', ({ group }) => group.rebalances.maxMs],
    'time-since-last-rebalance-ms': [
      'The time since the last rebalance.',
      ({ group, nowMs }) => nowMs - group.rebalances.endedMs,
    ],
  },
)

export const coordinatorMetrics = table<readonly Job[]>('connect-coordinator', [], {
  'assigned-connectors': [
    'The connectors assigned to this worker.',
    (jobs) => jobs.filter((job) => !isTask(job)).length,
  ],
  'assigned-tasks': ['The tasks assigned to this worker.', (jobs) => jobs.filter(isTask).length],
})

/** Attributes that are strings in Kafka. The metric's value is 1, and a label holds the string. */
export const textMetrics = {
  leader: table<void>('connect-worker-rebalance', ['leader_name', 'connect_protocol'], {
    'leader-name': ['The leader and the protocol of the group.', () => 1],
  }),
  connector: table<void>(
    'connector',
    ['connector', 'status', 'connector_class', 'connector_type', 'connector_version'],
    { status: ['The state of a connector on this worker.', () => 1] },
  ),
  task: table<void>('connector-task', [...TASK, 'status'], {
    status: ['The state of a task on this worker.', () => 1],
  }),
}

export const taskTimeMetrics = table<JobRun>('connector-task', TASK, {
  'running-ratio': ['The fraction of time that the task has been running.', (run) => run.shareOf('RUNNING')],
  'pause-ratio': ['The fraction of time that the task has been paused.', (run) => run.shareOf('PAUSED')],
})

/** These have the names of a consumer's handler metrics, so that one dashboard shows all of the user's code. */
const handlerMetrics = table<TaskCounters>('consumer-handler', TASK, {
  'duration-avg': [
    'The average duration in milliseconds of a call of `put` with records, or of a transform that has `start`.',
    average('handlerMs'),
  ],
  'duration-max': ['The longest such call.', max('handlerMs')],
  'duration-total': ['The sum of their durations.', (task) => task.summary('handlerMs').sum],
  'call-total': ['Their number.', (task) => task.summary('handlerMs').count],
  'failure-total': ['Those that have failed.', total('handlerFailures')],
  'dead-letter-total': ['Records sent to the dead letter queue.', total('deadLetters')],
}).map(({ definition: { kafkaName: _, ...definition }, read }) => ({
  definition: { ...definition, name: definition.name.replace('connect_consumer_handler', 'consumer_handler_metrics') },
  read,
}))

export const taskMetrics = [
  ...handlerMetrics,
  ...table<TaskCounters>('connector-task', TASK, {
    'batch-size-avg': ['The average number of records in a batch.', average('batchSize')],
    'batch-size-max': ['The number of records in the largest batch.', max('batchSize')],
    'offset-commit-avg-time-ms': ['The average duration of an offset commit.', average('commitMs')],
    'offset-commit-max-time-ms': ['The duration of the longest offset commit.', max('commitMs')],
    'offset-commit-success-percentage': [
      'The share of commits that succeeded.',
      (task) => ratio(commits(task), commitAttempts(task)),
    ],
    'offset-commit-failure-percentage': [
      'The share of commits that failed.',
      (task) => ratio(task.get('commitFailures'), commitAttempts(task)),
    ],
  }),
  ...table<TaskCounters>('task-error', TASK, {
    'total-record-failures': ['Failed attempts to process a record.', total('failures')],
    'total-record-errors': ['Records that failed after all retries.', total('errors')],
    'total-records-skipped': ['Records that were skipped after an error.', total('skipped')],
    'total-retries': ['Retries of converters and transforms.', total('retries')],
    'total-errors-logged': ['Errors that were logged.', total('logged')],
    'deadletterqueue-produce-requests': ['Records sent to the dead letter queue.', total('deadLetters')],
    'deadletterqueue-produce-failures': [
      'Records that could not be written to the dead letter queue.',
      total('deadLetterFailures'),
    ],
    'last-error-timestamp': ['When the last record failed.', total('lastErrorMs')],
  }),
]

export const kindMetrics = {
  source: table<TaskCounters>('source-task', TASK, {
    'source-record-poll-total': ['Records that the task has returned.', total('read')],
    'source-record-write-total': ['Records that the brokers have acknowledged.', total('written')],
    'source-record-active-count': ['Records that are waiting to be acknowledged.', total('active')],
    'source-record-active-count-avg': [
      'The average number of unacknowledged records after a poll.',
      average('activeCount'),
    ],
    'source-record-active-count-max': [
      'The maximum number of unacknowledged records after a poll.',
      max('activeCount'),
    ],
    'poll-batch-avg-time-ms': ['The average duration of a poll that returned records.', average('batchMs')],
    'poll-batch-max-time-ms': ['The longest poll that returned records.', max('batchMs')],
    'transaction-size-avg': ['The average number of records in a transaction.', average('transactionSize')],
    'transaction-size-max': ['The number of records in the largest transaction.', max('transactionSize')],
  }),
  sink: table<TaskCounters>('sink-task', TASK, {
    'sink-record-read-total': ['Records read from the topics.', total('read')],
    'sink-record-send-total': ['Records that the task has accepted.', total('written')],
    'sink-record-active-count': ['Records that the task has not flushed yet.', total('active')],
    'sink-record-active-count-avg': ['The average number of unflushed records after a put.', average('activeCount')],
    'sink-record-active-count-max': ['The maximum number of unflushed records after a put.', max('activeCount')],
    'partition-count': ['The partitions of the task.', total('partitions')],
    'put-batch-avg-time-ms': ['The average duration of a put with records.', average('batchMs')],
    'put-batch-max-time-ms': ['The longest put with records.', max('batchMs')],
    'offset-commit-seq-no': ['Commits that were attempted.', commitAttempts],
    'offset-commit-completion-total': ['Commits that succeeded.', commits],
    'offset-commit-skip-total': ['Commits that were skipped because no offset had changed.', total('commitSkips')],
  }),
}

/** All metric definitions, for the generated reference page. */
export const metricDefinitions: readonly MetricDefinition[] = [
  workerMetrics,
  taskCountMetrics,
  rebalanceMetrics,
  coordinatorMetrics,
  ...Object.values(textMetrics),
  taskTimeMetrics,
  taskMetrics,
  ...Object.values(kindMetrics),
  { definition: gapMetrics.open },
  { definition: workMetrics.status },
]
  .flat()
  .map(({ definition }) => definition)

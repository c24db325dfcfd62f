import { type MetricLabels, MetricRegistry } from '@ottla/platform'
import { countGaps, gapMetrics } from '@ottla/platform/gaps'
import { workMetrics, workStateOf } from '@ottla/platform/internal/work-status'
import { protocolSettings, WorkerGroup } from '../group/worker-group.ts'
import type { JobState } from '../storage/status-record.ts'
import { ConnectorGaps } from './connector-gaps.ts'
import type { Herder } from './herder.ts'
import { findHealth } from './job-health.ts'
import {
  coordinatorMetrics,
  kindMetrics,
  type Metric,
  rebalanceMetrics,
  taskCountMetrics,
  taskMetrics,
  taskTimeMetrics,
  textMetrics,
  workerMetrics,
} from './metric-tables.ts'
import { TaskRun } from './runs/task-run.ts'

/**
 * Builds the metrics from the jobs that are currently running, so a task's series end when it moves to another worker.
 */
export function collectMetrics({ parts, supervisor }: Herder): MetricRegistry {
  const registry = new MetricRegistry()
  const add = <Subject>(metrics: readonly Metric<Subject>[], subject: Subject, labels: MetricLabels = {}) => {
    for (const { definition, read } of metrics) {
      if (definition.kind === 'counter') registry.counter(definition, labels).add(read(subject))
      else registry.gauge(definition, labels).set(read(subject))
    }
  }
  add(workerMetrics, supervisor)
  const group = parts.membership
  if (group instanceof WorkerGroup) {
    add(rebalanceMetrics, { group, nowMs: parts.platform.clock.monotonicMs() })
    add(
      coordinatorMetrics,
      parts.configs.state.jobs().filter((job) => group.owns(job)),
    )
    add(textMetrics.leader, undefined, {
      leader_name: group.leaderUrl ?? '',
      connect_protocol: protocolSettings[group.assignment?.version ?? -1] ?? '',
    })
  }
  const taskStates = new Map<string, JobState[]>()
  for (const [job, run] of supervisor.runs) {
    const connector = run.name
    const plugin = parts.plugins.findConnector(parts.configs.state.connectors.get(connector))
    const isRestarting = parts.statuses.statuses.get(job)?.state === 'RESTARTING'
    const state = isRestarting ? 'RESTARTING' : (run.state ?? 'UNASSIGNED')
    const status = state.toLowerCase()
    const work =
      run instanceof TaskRun
        ? { kind: 'task', name: `${connector}/${run.taskId}` }
        : { kind: 'connector', name: connector }
    registry.gauge(workMetrics.status, { ...work, state: workStateOf(findHealth(parts, job, run)) }).set(1)
    if (!taskStates.has(connector)) taskStates.set(connector, [])
    if (run instanceof TaskRun) {
      const labels = { connector, task: String(run.taskId) }
      taskStates.get(connector)?.push(state)
      add(taskTimeMetrics, run, labels)
      add(textMetrics.task, undefined, { ...labels, status })
      add([...taskMetrics, ...(plugin === undefined ? [] : kindMetrics[plugin.kind])], run.counters, labels)
    } else {
      const { className = '', kind = 'unknown', version = '' } = plugin ?? {}
      add(textMetrics.connector, undefined, {
        connector,
        status,
        connector_class: className,
        connector_type: kind,
        connector_version: version,
      })
    }
  }
  for (const [connector, states] of taskStates) add(taskCountMetrics, states, { connector })
  // Only the worker that runs a connector counts its gaps, so that the sum over all workers is right.
  const connectors = [...supervisor.runs.values()].filter((run) => !(run instanceof TaskRun))
  registry.observeAll(gapMetrics.open, () =>
    countGaps(connectors.flatMap(({ name }) => new ConnectorGaps(parts, name).list())),
  )
  return registry
}

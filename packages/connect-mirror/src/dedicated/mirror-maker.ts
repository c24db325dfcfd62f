import { ConfigError, ConnectError, connectorContext, type Properties } from '@ottla/connect'
import { messageOf, pause, sameProperties } from '@ottla/connect/parts'
import { type ConnectorStatus, type RunningWorker, startWorker, type WorkerOptions } from '@ottla/connect/worker'
import type { Platform } from '@ottla/platform'
import { mirrorConnectors } from '../connectors.ts'
import { mirrorHeartbeatConnector } from '../heartbeat-connector.ts'
import { settleAliases } from './flow-aliases.ts'
import { type FlowPlan, planMirrorMaker } from './mirror-plan.ts'

export interface MirrorMakerOptions extends Pick<WorkerOptions, 'platform' | 'guard' | 'logLevel' | 'taskModule'> {
  /** The settings of an `mm2.properties`. */
  readonly properties: Properties
  /** Runs only the flows into these clusters. */
  readonly clusters?: readonly string[] | undefined
  /** Additional transforms and converters. */
  readonly plugins?: WorkerOptions['plugins'] | undefined
}

export interface RunningFlow extends Pick<FlowPlan, 'source' | 'target' | 'isEnabled'> {
  readonly worker: RunningWorker
  /** Returns the statuses that the flow's connectors have reported. */
  statuses(): ConnectorStatus[]
}

export interface RunningMirrorMaker extends AsyncDisposable {
  readonly flows: readonly RunningFlow[]
  /** Resolves with the error if a cluster permanently rejects a flow's worker. */
  readonly failed: Promise<unknown>
  /** Stores the offsets of all tasks, and leaves the groups. */
  stop(): Promise<void>
}

interface NodeContext {
  readonly platform: Platform
  readonly signal: AbortSignal
  readonly plans: readonly FlowPlan[]
  /** The workers that have started. */
  readonly workers: Map<FlowPlan, RunningWorker>
}

const LOOK_MS = 1_000
const HEARTBEATS_WAIT_MS = 10_000
const HEARTBEATS_LOOK_MS = 100
const ADVISE_EVERY_MS = 60_000

/** Starts a node of a dedicated MirrorMaker. Nodes with the same settings share the work. */
export async function startMirrorMaker(options: MirrorMakerOptions): Promise<RunningMirrorMaker> {
  const { flows: plans, ignored, differences } = planMirrorMaker(options.properties, options.clusters)
  const platform = options.platform ?? connectorContext().platform
  for (const setting of ignored)
    platform.logger.warn({ setting }, 'ignored a setting that is unknown, or needs a cluster or flow as its prefix')
  for (const setting of differences)
    platform.logger.warn({ setting }, 'this setting applies, although the MirrorMaker of Kafka 4 would ignore it')
  if (!plans.some(({ isEnabled }) => isEnabled))
    platform.logger.warn({}, 'no flow is enabled, so only heartbeats are written')
  const stopping = new AbortController()
  const node: NodeContext = { platform, signal: stopping.signal, plans, workers: new Map() }
  const outcomes = await Promise.allSettled(plans.map((plan) => startFlow(plan, options, node)))
  const flows = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []))
  const stop = async () => {
    stopping.abort()
    await Promise.all(flows.map(({ worker }) => worker.stop()))
  }
  const failure = outcomes.find((outcome) => outcome.status === 'rejected')
  if (failure !== undefined) {
    await stop()
    throw failure.reason
  }
  return { flows, failed: Promise.race(flows.map(({ worker }) => worker.failed)), stop, [Symbol.asyncDispose]: stop }
}

async function startFlow(plan: FlowPlan, options: MirrorMakerOptions, node: NodeContext): Promise<RunningFlow> {
  const { source, target, isEnabled } = plan
  const name = `${source}->${target}`
  const platform = { ...node.platform, logger: node.platform.logger.child({ flow: name }) }
  // A worker without a REST API is identified in statuses by its client ID, so each node needs a unique one.
  const clientId = `${plan.worker['client.id'] ?? name}-${platform.random.integer(2 ** 32).toString(16)}`
  let worker: RunningWorker | undefined
  try {
    worker = await startWorker({
      ...options,
      platform,
      mode: 'distributed',
      rest: false,
      // There is no REST API through which an operator could restart a task.
      properties: { 'task.restart.on': 'failure', ...plan.worker, 'client.id': clientId },
      plugins: [...(options.plugins ?? []), ...mirrorConnectors],
    })
    const { herder } = worker
    for (const connector of plan.connectors) await herder.checkConnector(connector)
    const first = plan.connectors[0]!.name!
    const stored = herder.connectorNames().includes(first) ? herder.info(first).config : undefined
    node.workers.set(plan, worker)
    void lead(worker, settleAliases(plan, stored, platform.logger), { ...node, platform })
    return {
      source,
      target,
      isEnabled,
      worker,
      statuses: () => plan.connectors.flatMap(({ name }) => herder.status(name!) ?? []),
    }
  } catch (cause) {
    await worker?.stop()
    throw new (cause instanceof ConfigError ? ConfigError : ConnectError)(`${name}: ${messageOf(cause)}`, { cause })
  }
}

function findHeartbeatConfig({ connectors }: FlowPlan): Properties {
  return connectors.find((config) => config['connector.class'] === mirrorHeartbeatConnector.className)!
}

/**
 * Gives the flows into a cluster a moment to create its `heartbeats` topic. A new flow out of that cluster would otherwise
 * find the topic only at its next refresh, and look dead until then. A heartbeat connector gets its task once the topic exists.
 */
async function awaitHeartbeatsTopic(
  cluster: string,
  { plans, workers, platform: { clock }, signal }: NodeContext,
): Promise<void> {
  const writers = plans.filter(
    (plan) =>
      plan.target === cluster && findHeartbeatConfig(plan)['emit.heartbeats.enabled']?.trim().toLowerCase() !== 'false',
  )
  const hasTask = (plan: FlowPlan) => workers.get(plan)?.herder.status(findHeartbeatConfig(plan).name!)?.tasks.length
  const deadlineMs = clock.monotonicMs() + HEARTBEATS_WAIT_MS
  while (writers.length > 0 && !writers.some(hasTask) && clock.monotonicMs() < deadlineMs) {
    await pause(clock, HEARTBEATS_LOOK_MS, signal)
    signal.throwIfAborted()
  }
}

/**
 * Does the work of the node that leads the Connect cluster of one replication flow. A node stores its connector configs
 * when it becomes the leader, so changed settings take effect once the old leader has restarted. The leader also
 * logs how to acknowledge the gaps at which tasks have stopped.
 */
async function lead({ herder }: RunningWorker, plan: FlowPlan, node: NodeContext): Promise<void> {
  const { signal } = node
  const { clock, logger } = node.platform
  let isConfigured = false
  let adviseAtMs = clock.monotonicMs() + ADVISE_EVERY_MS
  const configure = async (connector: Properties) => {
    const name = connector.name!
    const isStored = herder.connectorNames().includes(name) && sameProperties(herder.info(name).config, connector)
    if (!isStored) await herder.putConnector(name, connector)
  }
  const adviseOnGaps = async (name: string) => {
    const ids = (await herder.gaps(name)).flatMap(({ id, hasStopped }) => (hasStopped ? id : []))
    if (ids.length > 0)
      logger.error(
        { connector: name, ids },
        'a task has stopped at a gap. On the machine of a node that has --listen, run: ottla gaps acknowledge ID --service connect --url http://127.0.0.1:PORT',
      )
  }
  for (; !signal.aborted; await pause(clock, LOOK_MS, signal)) {
    try {
      const { isLeader } = herder
      if (isLeader && !isConfigured) {
        if (plan.isEnabled && herder.connectorNames().length === 0) {
          await configure(findHeartbeatConfig(plan))
          await awaitHeartbeatsTopic(plan.source, node)
        }
        for (const connector of plan.connectors) await configure(connector)
      }
      isConfigured = isLeader
      if (!isLeader || clock.monotonicMs() < adviseAtMs) continue
      adviseAtMs = clock.monotonicMs() + ADVISE_EVERY_MS
      for (const name of herder.connectorNames()) await adviseOnGaps(name)
    } catch (error) {
      if (!signal.aborted)
        logger.warn({ reason: messageOf(error) }, 'could not manage the connectors of a flow; retrying')
    }
  }
}

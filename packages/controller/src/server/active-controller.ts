import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import type { MetadataLoader } from '@ottla/metadata/log'
import { MutationQuotas, windowsOf } from '@ottla/metadata/quota'
import type { Clock, Logger, MetricSeries, Metrics } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import {
  type BrokerHeartbeatRequest,
  brokerHeartbeatApi,
  type ElectLeadersRequest,
  electLeadersApi,
} from '@ottla/protocol/messages'
import type { Submit } from '../api/controller.ts'
import type { ControllerFacts } from '../api/controller-apis.ts'
import { BrokerSessions } from '../operations/broker-sessions.ts'
import { type ControllerRegistration, fenceSilentBroker } from '../operations/brokers.ts'
import type { Operation } from '../operations/operation.ts'
import { areLogsPending, ElectionType } from '../operations/replicas/elections.ts'
import {
  type Elected,
  electPreferredLeaders,
  electUncleanLeaders,
  hasLeaderless,
  misplacedLeaders,
} from '../operations/replicas/periodic-elections.ts'
import { expiredTokenRemovals } from '../operations/security/delegation-tokens.ts'
import { type ControllerMeter, controllerMeter, controllerMetrics } from '../runner/controller-metrics.ts'
import type { OperationRunner } from '../runner/operation-runner.ts'
import { BalancerSwitch } from './balancer-switch.ts'

const REPORT_CHECK_MS = 100

export interface ActiveControllerOptions {
  readonly runner: OperationRunner
  readonly loader: MetadataLoader
  readonly clusterId: string
  readonly registration: ControllerRegistration
  readonly voterIds: () => readonly number[]
  /** The id of the broker in this process, or -1 if there is none. */
  readonly ownBrokerId: number
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
}

/**
 * Runs requests as operations, and runs the periodic tasks, such as fencing brokers, while this node is the active
 * controller.
 */
export class ActiveController {
  readonly #options: ActiveControllerOptions
  readonly #quotas: MutationQuotas
  readonly #meter: ControllerMeter
  #sessions: BrokerSessions
  #balancer: BalancerSwitch | undefined
  #periodicTasks: readonly { cancel(): void }[] = []

  constructor(options: ActiveControllerOptions) {
    const { config, clock, metrics } = options
    const windows = windowsOf(config.controllerQuotaWindowNum, config.controllerQuotaWindowSizeSeconds)
    this.#options = options
    this.#quotas = new MutationQuotas({ windows, clock, metrics })
    this.#meter = controllerMeter(metrics)
    metrics?.observeAll?.(controllerMetrics.heartbeatAgeMs, () => this.#heartbeatAges())
    this.#sessions = this.#newSessions()
  }

  /**
   * Starts the periodic tasks. Sessions from an earlier epoch are stale, so every broker gets a full session timeout to
   * send a heartbeat.
   */
  becameLeader(epoch: number): void {
    const { runner, loader, clock, config, logger, metrics } = this.#options
    this.#sessions = this.#newSessions()
    this.stop()
    this.#periodicTasks = [
      repeat(
        clock,
        () => this.#untilSessionCheckMs(),
        () => this.#fenceSilentBrokers(),
      ),
      repeat(clock, config.uncleanLeaderElectionIntervalMs, () =>
        this.#elect('elect unclean leaders', electUncleanLeaders, hasLeaderless),
      ),
      repeat(clock, config.delegationTokenExpiryCheckIntervalMs, () => this.#removeExpiredTokens()),
    ]
    if (config.autoLeaderRebalanceEnable) {
      const everyMs = config.leaderImbalanceCheckIntervalSeconds * 1_000
      const isNeeded = (image: MetadataImage) => misplacedLeaders(image).next().done !== true
      const elect = () => this.#elect('elect preferred leaders', electPreferredLeaders, isNeeded)
      this.#periodicTasks = [...this.#periodicTasks, repeat(clock, everyMs, elect)]
    }
    runner.becameLeader(epoch)
    const { published } = loader
    this.#balancer = new BalancerSwitch({ runner, published, image: () => loader.image, clock, logger, metrics })
  }

  resigned(reason: KafkaError): void {
    this.stop()
    this.#options.runner.resigned(reason)
  }

  stop(): void {
    for (const task of this.#periodicTasks) task.cancel()
    this.#periodicTasks = []
    this.#balancer?.stop()
    this.#balancer = undefined
  }

  readonly submit: Submit = (row, request, context) => {
    if (row.api.key === brokerHeartbeatApi.key) this.#noteContact(request as BrokerHeartbeatRequest)
    const isUnclean =
      row.api.key === electLeadersApi.key && (request as ElectLeadersRequest).electionType === ElectionType.UNCLEAN
    if (!isUnclean) return this.#run(row, request, context)
    return this.#whenLogsReported(context.deadlineMs).then(() => this.#run(row, request, context))
  }

  /**
   * Waits for the heartbeats that an unclean election needs. A broker that sends none is fenced meanwhile. The wait
   * takes at most half of the request's time, and the election then compares the logs that are known.
   */
  async #whenLogsReported(deadlineMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { runner, clock, config } = this.#options
    const nowMs = clock.monotonicMs()
    const untilMs = nowMs + Math.min(config.brokerSessionTimeoutMs, (deadlineMs - nowMs) / 2)
    const check: Operation<boolean> = (state) => ({ records: [], response: areLogsPending(state) })
    while (clock.monotonicMs() < untilMs && (await runner.run('check log reports', check))) {
      await clock.sleep(REPORT_CHECK_MS)
    }
  }

  readonly #run: Submit = ({ api, operation, whenUnknown }, request, context) => {
    const { apiVersion, principal, deadlineMs, asksOn } = context
    const { runner, clusterId, registration, clock } = this.#options
    return runner.run(
      api.name,
      (state) => {
        const facts: ControllerFacts = {
          clusterId,
          registration,
          clock,
          apiVersion,
          principal,
          checkConfigs: context.checkConfigs,
          voterIds: this.#options.voterIds(),
          sessions: this.#sessions,
          balancer: this.#balancer,
          mutationQuota: (isStrict) => this.#quotas.forRequest(state.image, context, isStrict),
        }
        return operation(state, request, facts)
      },
      { deadlineMs, whenUnknown: asksOn ? undefined : whenUnknown },
    )
  }

  /** A heartbeat counts when it arrives. If it had to wait for its turn, one slow commit would fence every broker. */
  #noteContact({ brokerId, brokerEpoch, currentMetadataOffset }: BrokerHeartbeatRequest): void {
    const { loader, clock } = this.#options
    const broker = loader.image.brokers.get(brokerId)
    if (broker?.epoch === brokerEpoch)
      this.#sessions.recordHeartbeat(broker, currentMetadataOffset, clock.monotonicMs())
  }

  #heartbeatAges(): MetricSeries[] {
    const { loader, clock } = this.#options
    const isActive = this.#periodicTasks.length > 0
    if (!isActive) return []
    return Array.from(loader.image.brokers.values(), (broker) => ({
      labels: { broker_id: String(broker.id) },
      value: Math.round(this.#sessions.silentMs(broker, clock.monotonicMs())),
    }))
  }

  #newSessions(): BrokerSessions {
    const { ownBrokerId, config, clock } = this.#options
    const timeoutMs = config.brokerSessionTimeoutMs
    return new BrokerSessions({ ownBrokerId, timeoutMs, startMs: clock.monotonicMs() })
  }

  /** Runs a periodic election if `isNeeded`, and repeats it while more partitions remain. */
  #elect(name: string, operation: Operation<Elected>, isNeeded: (image: MetadataImage) => boolean): void {
    const { runner, loader, logger } = this.#options
    if (!isNeeded(loader.image)) return
    runner.run(name, operation).then(
      ({ hasMore }) => {
        if (hasMore) this.#elect(name, operation, isNeeded)
      },
      (error: unknown) => {
        if (!(error instanceof KafkaError)) throw error
        logger.warn({ error }, 'periodic leader elections failed; retrying at the next interval')
      },
    )
  }

  #removeExpiredTokens(): void {
    const { runner, loader, clock, logger } = this.#options
    if (loader.image.delegationTokens.size === 0) return
    runner
      .run('remove expired tokens', ({ image }) => ({
        records: expiredTokenRemovals(image, clock.now()),
        response: undefined,
      }))
      .catch((error: unknown) => logger.warn({ error }, 'removing expired delegation tokens failed; retrying'))
  }

  /**
   * Returns the time until the next session expires, but at most half a session timeout, because brokers may be
   * unfenced meanwhile.
   */
  #untilSessionCheckMs(): number {
    const { loader, clock, config } = this.#options
    return Math.min(config.brokerSessionTimeoutMs / 2, this.#sessions.untilNextEndMs(loader.image, clock.monotonicMs()))
  }

  #fenceSilentBrokers(): void {
    const { runner, loader, clock, logger } = this.#options
    for (const { id, epoch } of this.#sessions.silent(loader.image, clock.monotonicMs())) {
      logger.warn({ brokerId: id, brokerEpoch: epoch }, 'broker session timed out; broker fenced')
      this.#meter.timedOutHeartbeats.add(1)
      runner
        .run('fence silent broker', (state) => fenceSilentBroker(state, id, epoch))
        .catch((error: unknown) => {
          logger.warn({ brokerId: id, error }, 'fencing a broker failed; retrying')
        })
    }
  }
}

function repeat(clock: Clock, everyMs: number | (() => number), task: () => void): { cancel(): void } {
  const delayMs = typeof everyMs === 'number' ? () => everyMs : everyMs
  let timer = clock.setTimer(delayMs(), again)
  function again(): void {
    timer = clock.setTimer(delayMs(), again)
    task()
  }
  return { cancel: () => timer.cancel() }
}

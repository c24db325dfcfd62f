import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import { type Clock, type Logger, noteSituation, type Timer } from '@ottla/platform'
import type { LeaderMode } from '../replica/partition.ts'
import { type BrokerFault, describeFault, type FaultKind, strandsRecords } from './broker-fault.ts'
import type { EarlyAcks } from './early-acks.ts'
import { CHECK_MS, type FaultDetector, listLivePeers } from './fault-detector.ts'
import type { Handover } from './handover.ts'

/** Brokers with the same fault decide at different times within this span, so that each sees what the others did. */
const STAGGER_MS = 1_500
/** Apache Kafka's brokers send no pings, so an unreachable broker also returns on trial after this time. */
const TRIAL_MS = 600_000
/** A broker that steps aside again within this time of its return stays away for twice as long. */
const RELAPSE_MS = 900_000
const DOUBLINGS_MAX = 4

type State =
  | { readonly name: 'serving' }
  /** The broker has a fault, and waits for its turn or for the end of an obstacle. */
  | { readonly name: 'faulty'; readonly kind: FaultKind; readonly sinceMs: number; readonly obstacle?: string }
  /**
   * The broker asks to be fenced, on the condition that the other live brokers stay. It keeps following, and sends clients
   * to the new leaders.
   */
  | {
      readonly name: 'aside'
      kind: FaultKind
      readonly sinceMs: number
      lastFaultMs: number
      readonly liveIds: readonly number[]
    }
  /** The broker's metadata is stale and would mislead clients, so it also closes its ports. */
  | { readonly name: 'suspended'; readonly kind: FaultKind }

export interface StepAsideOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly config: BrokerConfig
  readonly image: () => MetadataImage
  readonly detector: Pick<FaultDetector, 'detect' | 'forgetStalls' | 'reachesController'>
  readonly handover: Pick<Handover, 'findObstacle' | 'findNeed'>
  readonly earlyAcks: Pick<EarlyAcks, 'findObstacle'>
  /** Sets `WantFence` in the broker's heartbeats. */
  readonly setFenced: (isFenced: boolean, liveBrokerIds?: readonly number[]) => void
  readonly setMode: (mode: LeaderMode) => void
  readonly server: () => { suspend(reason: string): void; resume(): boolean }
}

/**
 * Takes a half-broken broker out of service, and brings it back. The broker only asks to be fenced. The controller, which
 * may be Apache Kafka's, then removes it from all ISRs and elects new leaders by its usual rules.
 */
export class StepAside {
  readonly #options: StepAsideOptions
  #state: State = { name: 'serving' }
  #timer: Timer | undefined
  #returnedMs = Number.NEGATIVE_INFINITY
  #doublings = 0

  constructor(options: StepAsideOptions) {
    this.#options = options
  }

  get fault(): BrokerFault | undefined {
    const state = this.#state
    if (state.name === 'serving') return undefined
    if (state.name !== 'faulty') return { kind: state.kind }
    return state.obstacle === undefined ? undefined : { kind: state.kind, obstacle: state.obstacle }
  }

  start(): void {
    this.#timer = this.#options.clock.setTimer(CHECK_MS, () => {
      this.#check()
      this.start()
    })
  }

  stop(): void {
    this.#timer?.cancel()
  }

  get #isFenced(): boolean {
    const { image, config } = this.#options
    return image().brokers.get(config.nodeId)?.isFenced === true
  }

  #check(): void {
    const state = this.#state
    const kind = this.#options.detector.detect(state.name === 'aside' || state.name === 'suspended')
    if (kind === 'metadata-storage' || kind === 'cut-off') this.#suspend(kind)
    else if (state.name === 'suspended') {
      // An image that shows this broker as fenced no longer names it as the leader of partitions that have moved.
      if (this.#isFenced && this.#options.server().resume()) this.#return('its metadata is current again')
    } else if (state.name === 'aside') this.#checkReturn(state, kind)
    else if (kind === undefined) this.#serve()
    else this.#checkHandover(kind)
  }

  #serve(): void {
    this.#state = { name: 'serving' }
    this.#options.setMode('normal')
  }

  #suspend(kind: FaultKind): void {
    const { logger, server, setFenced, setMode } = this.#options
    server().suspend(`the broker ${describeFault({ kind })}`)
    if (this.#state.name === 'suspended') return
    this.#state = { name: 'suspended', kind }
    if (kind === 'cut-off') {
      noteSituation('broker-is-cut-off')
      logger.warn({}, 'the broker is fenced and cannot reach the controller; it serves no clients until it can')
    } else {
      noteSituation('broker-cannot-store-metadata')
      logger.error({}, 'the broker cannot store metadata; it serves no clients until it can')
    }
    setMode('handing-over')
    setFenced(true)
  }

  #checkHandover(kind: FaultKind): void {
    const { clock, logger, config, image, setFenced, setMode } = this.#options
    const nowMs = clock.monotonicMs()
    const ids = [...image().brokers.keys()]
    if (ids.length === 1) return
    if (this.#state.name !== 'faulty' || this.#state.kind !== kind)
      this.#state = { name: 'faulty', kind, sinceMs: nowMs }
    const state = this.#state
    const obstacle = this.#prepareHandover(kind)
    if (obstacle !== undefined) {
      if (state.obstacle === undefined) logger.warn({ fault: kind, obstacle }, 'the broker cannot step aside')
      this.#state = { ...state, obstacle, sinceMs: nowMs + CHECK_MS }
      return
    }
    const rank = ids.filter((id) => id < config.nodeId).length
    if (rank > 0 && nowMs - state.sinceMs < (STAGGER_MS * rank) / ids.length - CHECK_MS / 2) return
    noteSituation('full-broker-steps-aside', kind === 'writes-fail')
    noteSituation('unreachable-broker-steps-aside', kind === 'unreachable')
    noteSituation('broker-with-blocked-records-steps-aside', kind === 'records-blocked')
    noteSituation('broker-with-failing-requests-steps-aside', kind === 'requests-fail')
    this.#doublings = nowMs - this.#returnedMs < RELAPSE_MS ? Math.min(this.#doublings + 1, DOUBLINGS_MAX) : 0
    const liveIds = listLivePeers(image(), config.nodeId)
    this.#state = { name: 'aside', kind, sinceMs: nowMs, lastFaultMs: nowMs, liveIds }
    logger.warn({ fault: kind }, 'the broker steps aside, so that others take over its partitions')
    setMode('handing-over')
    setFenced(true, liveIds)
  }

  /** Keeps the broker from acknowledging more records that only it has, and returns the obstacle to a handover. */
  #prepareHandover(kind: FaultKind): string | undefined {
    const { detector, handover, earlyAcks, setMode } = this.#options
    const isStranded = strandsRecords(kind)
    const obstacle = detector.reachesController ? handover.findObstacle(isStranded) : 'it reaches no active controller'
    if (isStranded) setMode('stranded')
    // Under steady writes with acks=1, there would never be a moment at which the followers have all of them.
    else setMode(obstacle === undefined ? 'handing-over' : 'normal')
    return obstacle ?? earlyAcks.findObstacle(isStranded)
  }

  #checkReturn(state: State & { name: 'aside' }, kind: FaultKind | undefined): void {
    const { clock, config, image, detector, handover } = this.#options
    const nowMs = clock.monotonicMs()
    if (kind !== undefined) {
      state.kind = kind
      state.lastFaultMs = nowMs
    }
    if (!this.#isFenced) {
      // The decision would be outdated by the time that a controller is back.
      if (!detector.reachesController) this.#return('it reaches no active controller')
      else if (state.liveIds.some((id) => image().brokers.get(id)?.isFenced !== false))
        this.#return('another broker has left first')
      return
    }
    const factor = 2 ** this.#doublings
    const need = handover.findNeed()
    if (need !== undefined) this.#return(need)
    else if (nowMs - state.lastFaultMs > (config.brokerSessionTimeoutMs / 2) * factor)
      this.#return('its fault has ended')
    else if (kind !== undefined && strandsRecords(kind) && nowMs - state.sinceMs > TRIAL_MS * factor)
      this.#return('it may be reachable')
  }

  #return(reason: string): void {
    const { clock, logger, detector, setFenced } = this.#options
    if (this.#state.name === 'aside') this.#returnedMs = clock.monotonicMs()
    this.#serve()
    logger.info({ reason }, 'the broker returns to service')
    detector.forgetStalls()
    setFenced(false)
  }
}

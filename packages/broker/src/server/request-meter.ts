import type { Clock, Counter, Histogram, Metrics } from '@ottla/platform'
import { apisByKey } from '@ottla/protocol'
import { requestMetrics } from '../metrics.ts'
import { PhaseMeter } from './phase-meter.ts'
import type { Request } from './request.ts'
import type { RequestLog } from './request-log.ts'

export interface RequestMeterOptions {
  /** Whether request phases and errors are recorded too. */
  readonly isDetailed?: boolean
  readonly log?: RequestLog
}

/** Counts completed requests. Instruments are bound when an API is first seen, not per request. */
export class RequestMeter {
  readonly #metrics: Metrics
  readonly #clock: Clock
  readonly #byApi = new Map<number, ApiInstruments>()
  readonly #phases: PhaseMeter | undefined
  readonly #log: RequestLog | undefined

  constructor(metrics: Metrics, clock: Clock, { isDetailed, log }: RequestMeterOptions = {}) {
    this.#metrics = metrics
    this.#clock = clock
    this.#phases = isDetailed ? new PhaseMeter(metrics, clock) : undefined
    this.#log = log
  }

  get wantsDetails(): boolean {
    return this.#phases !== undefined || this.#log?.isEnabled === true
  }

  onResponseReady(request: Request): void {
    this.#phases?.onResponseReady(request, this.#instrumentsOf(request.apiKey).name)
  }

  onRequestEnded(request: Request): void {
    const { apiKey, apiVersion, sizeBytes, outcome, receivedMs } = request
    // A client can send any API key, so all unknown keys share one series.
    const instruments = this.#instrumentsOf(apisByKey.has(apiKey) ? apiKey : UNKNOWN_KEY)
    instruments.bytes.record(sizeBytes)
    const totalMs = this.#clock.monotonicMs() - receivedMs
    instruments.timeMs.record(totalMs)
    this.#phases?.onRequestEnded(request, instruments.name, totalMs)
    this.#log?.report(request, instruments.name, totalMs)
    if (outcome?.kind === 'close') {
      instruments.rejected.add(1)
      return
    }
    if (outcome?.kind === 'response') instruments.responseBytes.record(outcome.sizeBytes)
    // ApiVersions accepts any version number. All unknown ones share one label, so that a client cannot create unlimited metrics.
    const known = apiVersion >= 0 && apiVersion <= instruments.latestVersion ? apiVersion : UNKNOWN_VERSION
    let version = instruments.versions.get(known)
    if (version === undefined) {
      const labels = { request: instruments.name, version: known === UNKNOWN_VERSION ? 'unknown' : String(known) }
      version = this.#metrics.counter(requestMetrics.requests, labels)
      instruments.versions.set(known, version)
    }
    version.add(1)
  }

  #instrumentsOf(apiKey: number): ApiInstruments {
    let instruments = this.#byApi.get(apiKey)
    if (instruments === undefined) {
      const name = apisByKey.get(apiKey)?.name ?? 'unknown'
      const labels = { request: name }
      instruments = {
        name,
        latestVersion: apisByKey.get(apiKey)?.latest ?? UNKNOWN_VERSION,
        versions: new Map(),
        rejected: this.#metrics.counter(requestMetrics.requestsRefused, labels),
        bytes: this.#metrics.histogram(requestMetrics.requestBytes, labels),
        responseBytes: this.#metrics.histogram(requestMetrics.responseBytes, labels),
        timeMs: this.#metrics.histogram(requestMetrics.requestTimeMs, labels),
      }
      this.#byApi.set(apiKey, instruments)
    }
    return instruments
  }
}

interface ApiInstruments {
  readonly name: string
  readonly latestVersion: number
  readonly versions: Map<number, Counter>
  readonly rejected: Counter
  readonly bytes: Histogram
  readonly responseBytes: Histogram
  readonly timeMs: Histogram
}

const UNKNOWN_KEY = -1
const UNKNOWN_VERSION = -1

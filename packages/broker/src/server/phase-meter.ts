import type { Clock, Metrics } from '@ottla/platform'
import { lazyMap } from '../instruments/lazy-map.ts'
import { listenerMetrics, requestPhaseMetrics } from '../instruments/request-metrics.ts'
import type { Request } from './request.ts'

/** Records the detailed request metrics: phases, errors, and traffic per listener. */
export class PhaseMeter {
  readonly #clock: Clock
  readonly #ofApi
  readonly #ofAlias
  readonly #ofListener

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock
    this.#ofApi = lazyMap((request: string) => ({
      errors: lazyMap((error: string) => metrics.counter(requestPhaseMetrics.errors, { request, error })),
      queueTimeMs: metrics.histogram(requestPhaseMetrics.queueTimeMs, { request }),
      localTimeMs: metrics.histogram(requestPhaseMetrics.localTimeMs, { request }),
      remoteTimeMs: metrics.histogram(requestPhaseMetrics.remoteTimeMs, { request }),
      throttleTimeMs: metrics.histogram(requestPhaseMetrics.throttleTimeMs, { request }),
      sendTimeMs: metrics.histogram(requestPhaseMetrics.sendTimeMs, { request }),
    }))
    this.#ofAlias = lazyMap((request: string) => ({
      totalTimeMs: metrics.histogram(requestPhaseMetrics.fetchTimeMs, { request }),
      requests: lazyMap((version: number) =>
        metrics.counter(requestPhaseMetrics.fetches, { request, version: String(version) }),
      ),
    }))
    this.#ofListener = lazyMap((listener: string) => ({
      bytesIn: metrics.counter(listenerMetrics.bytesIn, { listener }),
      bytesOut: metrics.counter(listenerMetrics.bytesOut, { listener }),
      requests: metrics.counter(listenerMetrics.requests, { listener }),
      responses: metrics.counter(listenerMetrics.responses, { listener }),
    }))
  }

  onResponseReady(request: Request, apiName: string): void {
    const readyMs = this.#clock.monotonicMs()
    const alias = request.details?.alias
    request.whenSent(() => {
      const sendMs = this.#clock.monotonicMs() - readyMs
      this.#ofApi(apiName).sendTimeMs.record(sendMs)
      if (alias !== undefined) this.#ofApi(alias).sendTimeMs.record(sendMs)
    })
  }

  onRequestEnded(request: Request, apiName: string, totalMs: number): void {
    this.#countTraffic(request)
    const { details } = request
    if (details === undefined || request.outcome?.kind === 'close') return
    const { errors } = this.#ofApi(apiName)
    if (details.errors === undefined) errors('NONE').add(1)
    else for (const [name, count] of details.errors) errors(name).add(count)
    this.#recordPhases(request, apiName, totalMs)
    if (details.alias === undefined) return
    this.#recordPhases(request, details.alias, totalMs)
    const ofAlias = this.#ofAlias(details.alias)
    ofAlias.totalTimeMs.record(totalMs)
    ofAlias.requests(request.apiVersion).add(1)
  }

  #recordPhases({ details, receivedMs, throttleTimeMs }: Request, name: string, totalMs: number): void {
    const { startedMs, localMs } = details!
    const queueMs = startedMs - receivedMs
    const instruments = this.#ofApi(name)
    instruments.queueTimeMs.record(queueMs)
    instruments.localTimeMs.record(localMs)
    instruments.remoteTimeMs.record(Math.max(0, totalMs - queueMs - localMs))
    instruments.throttleTimeMs.record(throttleTimeMs)
  }

  #countTraffic({ listenerName, sizeBytes, outcome }: Request): void {
    const listener = this.#ofListener(listenerName)
    listener.requests.add(1)
    listener.bytesIn.add(sizeBytes)
    if (outcome?.kind !== 'response') return
    listener.responses.add(1)
    listener.bytesOut.add(outcome.sizeBytes)
  }
}

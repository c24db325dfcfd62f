import type { ClientQuotas } from '@ottla/metadata/quota'
import type { Clock } from '@ottla/platform'
import type { ApiInfo, KafkaError } from '@ottla/protocol'
import { CLUSTER_NAME } from '../security/authorizer.ts'
import type { Request } from './request.ts'
import { RequestDetails } from './request-details.ts'
import type { RequestMeter } from './request-meter.ts'

export interface RequestAccountingOptions {
  readonly clock: Clock
  readonly meter: RequestMeter
  /** The listeners of a controller have none: a quota must never slow down the quorum. */
  readonly quotas: ClientQuotas | undefined
  readonly audit: RequestAudit | undefined
}

/** The audit log, as far as requests concern it. */
export interface RequestAudit {
  /** Why the request must not run. */
  refusalOf(request: Request): KafkaError | undefined
  onResponse(request: Request, body: unknown, response: unknown): void
  /** The broker has sent this CreateTopics on behalf of the request. */
  onTopicsCreated(request: Request, body: unknown, response: unknown): void
}

const PRODUCE_KEY = 0
const ADD_PARTITIONS_TO_TXN = { key: 24, fromBrokersSince: 4 }
/** SaslHandshake, ApiVersions and SaslAuthenticate come before a client has a name. All clients would share one quota for them. */
const BEFORE_AUTHENTICATION: readonly number[] = [17, 18, 36]

/** Measures requests on their way through the router, charges quotas, and mutes connections that are over one (KIP-219). */
export class RequestAccounting {
  readonly audit: RequestAudit | undefined
  readonly #clock: Clock
  readonly #meter: RequestMeter
  readonly #quotas: ClientQuotas | undefined

  constructor({ clock, meter, quotas, audit }: RequestAccountingOptions) {
    this.audit = audit
    this.#clock = clock
    this.#meter = meter
    this.#quotas = quotas
  }

  /** Before the request is decoded. */
  begin(request: Request): void {
    // A client that has not authenticated must not use up the quota of another.
    if (request.refusal !== undefined) return
    request.audit = this.audit
    request.refusal = this.audit?.refusalOf(request)
    const quotas = this.#quotas
    if (this.#meter.wantsDetails || quotas?.has('Request')) request.details = new RequestDetails(this.#clock)
    // Charged now and not with the response: the next requests of a producer start before this one is answered.
    if (request.apiKey === PRODUCE_KEY && quotas !== undefined) {
      request.throttle(quotas.chargeProduce(request, request.sizeBytes))
    }
  }

  /** Returns the response with the longest throttle time of all quotas. */
  beforeEncoding(request: Request, api: ApiInfo, response: { readonly throttleTimeMs?: number }): object {
    const { details } = request
    if (details !== undefined) {
      details.pauseWork()
      request.throttle(this.#quotasFor(request, api)?.chargeRequestTime(request, details.localMs) ?? 0)
      details.noteResponse(response)
      details.resumeWork()
    }
    // The controller has put the time of its mutation quota there.
    request.throttle(response.throttleTimeMs ?? 0)
    const { throttleTimeMs } = request
    return throttleTimeMs === 0 ? response : { ...response, throttleTimeMs }
  }

  /** The time for encoding counts towards the next request of the client. */
  afterEncoding(request: Request, api: ApiInfo): void {
    if (request.details === undefined) return
    const encodingMs = request.details.pauseWork()
    this.#quotasFor(request, api)?.recordRequestTime(request, encodingMs)
    this.#meter.onResponseReady(request)
  }

  #quotasFor(request: Request, api: ApiInfo): ClientQuotas | undefined {
    return this.#quotas?.has('Request') && !isExempt(request, api) ? this.#quotas : undefined
  }
}

/** Brokers are not throttled. A client without their right cannot escape its quota by sending their requests. */
function isExempt(request: Request, api: ApiInfo): boolean {
  if (BEFORE_AUTHENTICATION.includes(api.key)) return true
  const isOfBrokers =
    api.clusterAction ||
    request.details?.fetcher === 'FetchFollower' ||
    (api.key === ADD_PARTITIONS_TO_TXN.key && request.apiVersion >= ADD_PARTITIONS_TO_TXN.fromBrokersSince)
  return isOfBrokers && request.access.rights.sees('CLUSTER_ACTION', 'CLUSTER', CLUSTER_NAME)
}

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
  /** Undefined on controller listeners, because a quota must never slow down the quorum. */
  readonly quotas: ClientQuotas | undefined
  readonly audit: RequestAudit | undefined
}

/** The audit log's hooks for requests. */
export interface RequestAudit {
  /** Returns the error if the request must not run. */
  rejectionOf(request: Request): KafkaError | undefined
  onResponse(request: Request, body: unknown, response: unknown): void
  /** Called when the broker has sent a CreateTopics on behalf of the request. */
  onTopicsCreated(request: Request, body: unknown, response: unknown): void
}

const PRODUCE_KEY = 0
const ADD_PARTITIONS_TO_TXN = { key: 24, fromBrokersSince: 4 }
/**
 * SaslHandshake, ApiVersions and SaslAuthenticate are exempt from quotas. They precede authentication, so all clients
 * would share one quota.
 */
const BEFORE_AUTHENTICATION: readonly number[] = [17, 18, 36]

/** Measures requests in the router, charges quotas, and mutes connections that exceed one (KIP-219). */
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

  /** Called before the request is decoded. */
  begin(request: Request): void {
    // Do not charge a request that is already rejected: an unauthenticated client must not use up another client's
    // quota.
    if (request.rejection !== undefined) return
    request.audit = this.audit
    request.rejection = this.audit?.rejectionOf(request)
    const quotas = this.#quotas
    if (this.#meter.wantsDetails || quotas?.has('Request')) request.details = new RequestDetails(this.#clock)
    // Charge now rather than at the response, because a producer's next requests start before this one completes.
    if (request.apiKey === PRODUCE_KEY && quotas !== undefined) {
      request.throttle(quotas.chargeProduce(request, request.sizeBytes))
    }
  }

  /** Charges the request quota, and returns the response with the longest throttle time of all quotas. */
  beforeEncoding(request: Request, api: ApiInfo, response: { readonly throttleTimeMs?: number }): object {
    const { details } = request
    if (details !== undefined) {
      details.pauseWork()
      request.throttle(this.#quotasFor(request, api)?.chargeRequestTime(request, details.localMs) ?? 0)
      details.noteResponse(response)
      details.resumeWork()
    }
    // The controller puts the throttle time of its mutation quota in the response.
    request.throttle(response.throttleTimeMs ?? 0)
    const { throttleTimeMs } = request
    return throttleTimeMs === 0 ? response : { ...response, throttleTimeMs }
  }

  /** Records the encoding time, which counts toward the client's next request. */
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

/**
 * Whether a request is exempt from the request quota. Broker requests are exempt only with CLUSTER_ACTION, so a client
 * cannot use them to escape its quota.
 */
function isExempt(request: Request, api: ApiInfo): boolean {
  if (BEFORE_AUTHENTICATION.includes(api.key)) return true
  const isOfBrokers =
    api.clusterAction ||
    request.details?.alias === 'FetchFollower' ||
    (api.key === ADD_PARTITIONS_TO_TXN.key && request.apiVersion >= ADD_PARTITIONS_TO_TXN.fromBrokersSince)
  return isOfBrokers && request.access.rights.sees('CLUSTER_ACTION', 'CLUSTER', CLUSTER_NAME)
}

import type { BrokerConfig } from '@ottla/broker-config'
import { type Connection, ConnectionError, ConnectionPool, type ConnectionProtection } from '@ottla/client/connection'
import type { MetadataImage } from '@ottla/metadata'
import type { Platform } from '@ottla/platform'
import {
  type ApiSpec,
  decodeResponse,
  encodeRequest,
  joinBytes,
  KafkaError,
  type MessageInput,
  UnsupportedFieldError,
} from '@ottla/protocol'
import {
  alterPartitionApi,
  assignReplicasToDirsApi,
  brokerHeartbeatApi,
  brokerRegistrationApi,
  envelopeApi,
} from '@ottla/protocol/messages'
import type { QuorumLeader } from '@ottla/raft'
import type { ControllerContext, Submit } from '../api/controller.ts'
import type { ControllerApi } from '../api/controller-apis.ts'
import { encodeAddress, encodePrincipal, forwardedVersion } from '../api/envelope.ts'

export interface ControllerChannelOptions {
  readonly platform: Pick<Platform, 'network' | 'clock' | 'logger'>
  /** TLS and SASL towards the other nodes. */
  readonly protection?: ConnectionProtection
  readonly config: BrokerConfig
  /** What this node knows of the cluster. */
  readonly image: () => MetadataImage
  /** Who leads the quorum, as far as this node knows. */
  readonly leader: () => QuorumLeader | undefined
  /** To the controller of this node, where it has one. */
  readonly submitHere: Submit | undefined
}

type Outcome<Response> =
  | { readonly kind: 'answered'; readonly response: Response }
  | { readonly kind: 'not-asked' }
  /** It has lost its epoch, or the connection broke: the request may have been carried out. */
  | { readonly kind: 'unknown' }

const NOT_ASKED = { kind: 'not-asked' } as const
const UNKNOWN = { kind: 'unknown' } as const
/** Between two attempts, as in Kafka. */
const RETRY_MS = 50
const LENGTH_BYTES = 4

/**
 * The way from a node to the active controller, wherever that is. What a controller refuses because it does not act any more is
 * asked of the next one, so that callers notice a change of controllers by the time that it takes. What the first one may have done
 * already is not refused for that, as `afterRepeat` of the row says.
 */
export class ControllerChannel {
  readonly #options: ControllerChannelOptions
  readonly #pool: ConnectionPool
  /** For what nodes ask for themselves. */
  readonly #nodeTimeoutMs: number
  /** Of the controller that was asked last. */
  #epoch = -1
  #isClosed = false

  constructor(options: ControllerChannelOptions) {
    const { platform, config } = options
    const { network, clock, logger } = platform
    const timeoutMs = config.controllerQuorumRequestTimeoutMs
    const timeouts = { connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs }
    this.#options = options
    this.#nodeTimeoutMs = timeoutMs
    this.#pool = new ConnectionPool({
      network,
      clock,
      logger,
      clientId: String(config.nodeId),
      ...timeouts,
      ...options.protection,
    })
  }

  /** Rejects with a `KafkaError`. */
  readonly submit: Submit = async (row, request, context) => {
    const { leader, platform, config, image } = this.#options
    const { clock } = platform
    const before = image()
    let isRepeated = false
    const deadlineMs = context.deadlineMs ?? clock.monotonicMs() + config.requestTimeoutMs
    while (!this.#isClosed) {
      const active = leader()
      if (active !== undefined) {
        this.#noteLeader(active)
        const outcome = await this.#ask(active, row, request, { ...context, deadlineMs, asksOn: true })
        if (outcome.kind === 'answered') {
          const { response } = outcome
          return isRepeated && row.afterRepeat !== undefined ? row.afterRepeat(response, before) : response
        }
        if (outcome.kind === 'unknown') isRepeated = true
      }
      if (clock.monotonicMs() + RETRY_MS >= deadlineMs) {
        throw new KafkaError('REQUEST_TIMED_OUT', `no controller has taken ${row.api.name} in time`)
      }
      await clock.sleep(RETRY_MS)
    }
    throw new KafkaError('BROKER_NOT_AVAILABLE', 'this node stops')
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#pool.close()
  }

  /**
   * A controller that does not act any more answers what it was asked, or is gone. One that hangs does neither: after a while, what waits
   * for it is asked of the next one.
   */
  #noteLeader({ epoch }: QuorumLeader): void {
    const last = this.#epoch
    if (epoch === last) return
    this.#epoch = epoch
    this.#options.platform.clock.setTimer(this.#nodeTimeoutMs, () => {
      for (const purpose of purposes) this.#pool.closePurpose(`${purpose}:${last}`)
    })
  }

  async #ask<Request, Response>(
    { id, epoch, endpoints }: QuorumLeader,
    row: ControllerApi<Request, Response>,
    request: Request,
    context: ControllerContext & { readonly deadlineMs: number },
  ): Promise<Outcome<Response>> {
    const { config, submitHere } = this.#options
    const [listenerName] = config.controllerListenerNames
    if (id === config.nodeId && submitHere !== undefined) return unlessRefused(submitHere(row, request, context))
    const endpoint = endpoints.find(({ name }) => name === listenerName)
    if (endpoint === undefined) return NOT_ASKED
    let connection: Connection
    try {
      connection = await this.#pool.get(endpoint.host, endpoint.port, `${purposeOf(row.api)}:${epoch}`)
    } catch (error) {
      if (error instanceof ConnectionError) return NOT_ASKED
      throw error
    }
    const isForClient = row.api.forwardable && context.clientHost !== undefined
    const answer = isForClient
      ? this.#forward(connection, row.api, request, context)
      : this.#askForNode(connection, row, request, context)
    try {
      return await unlessRefused(answer)
    } catch (error) {
      if (error instanceof UnsupportedFieldError || isUnsupported(error)) {
        throw new KafkaError('UNSUPPORTED_VERSION', undefined, { cause: error })
      }
      if (error instanceof ConnectionError) return UNKNOWN
      throw error
    }
  }

  async #askForNode<Request, Response>(
    connection: Connection,
    { api, inVersion }: ControllerApi<Request, Response>,
    request: Request,
    { deadlineMs }: { readonly deadlineMs: number },
  ): Promise<Response> {
    const timeoutMs = purposeOf(api) === 'forward' ? this.#timeLeftMs(deadlineMs) : this.#nodeTimeoutMs
    const sent = inVersion?.(connection.versionFor(api), request) ?? request
    const response = await connection.send(api, sent as MessageInput<Request>, { timeoutMs })
    const { errorCode = 0 } = response as { readonly errorCode?: number }
    const error = KafkaError.fromCode(errorCode)
    if (error !== undefined) throw error
    return response
  }

  async #forward<Request, Response>(
    connection: Connection,
    api: ApiSpec<Request, Response>,
    request: Request,
    { apiVersion, principal, clientHost, clientId, deadlineMs }: ControllerContext & { readonly deadlineMs: number },
  ): Promise<Response> {
    const header = { correlationId: 0, clientId: clientId ?? null }
    const version = forwardedVersion(apiVersion, connection.versionsOf(api.key))
    const frame = joinBytes(encodeRequest(api, version, header, request as MessageInput<Request>))
    const envelope = {
      requestData: frame.subarray(LENGTH_BYTES),
      requestPrincipal: encodePrincipal(principal),
      clientHostAddress: encodeAddress(clientHost!),
    }
    const timeoutMs = this.#timeLeftMs(deadlineMs)
    const { errorCode, responseData } = await connection.send(envelopeApi, envelope, { timeoutMs })
    const error = KafkaError.fromCode(errorCode)
    if (error !== undefined) throw error
    if (responseData === null) throw new KafkaError('UNKNOWN_SERVER_ERROR', 'the controller has sent an empty envelope')
    return decodeResponse(api, version, responseData)
  }

  /** The controller knows the deadline as well, and has the first word. */
  #timeLeftMs(deadlineMs: number): number {
    return Math.max(0, deadlineMs - this.#options.platform.clock.monotonicMs()) + this.#nodeTimeoutMs
  }
}

/** What waits at the controller must not hold up heartbeats. */
const purposes = ['heartbeat', 'directories', 'in-sync', 'forward'] as const

function purposeOf({ key }: { readonly key: number }): (typeof purposes)[number] {
  if (key === brokerRegistrationApi.key || key === brokerHeartbeatApi.key) return 'heartbeat'
  if (key === alterPartitionApi.key) return 'in-sync'
  return key === assignReplicasToDirsApi.key ? 'directories' : 'forward'
}

async function unlessRefused<Response>(answer: Promise<Response>): Promise<Outcome<Response>> {
  try {
    return { kind: 'answered', response: await answer }
  } catch (error) {
    if (error instanceof KafkaError && error.errorName === 'NOT_CONTROLLER') return UNKNOWN
    throw error
  }
}

function isUnsupported(error: unknown): boolean {
  return error instanceof ConnectionError && error.kind === 'unsupported-version'
}

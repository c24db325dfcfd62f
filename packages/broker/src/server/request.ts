import { errorCodes, joinBytes, type KafkaError } from '@ottla/protocol'
import type { FileRange } from '@ottla/storage'
import { Access } from '../access/access.ts'
import type { BrokerServices } from '../access/broker-services.ts'
import type { ConnectionContext, ForwardedOutcome, ForwardingClient, RequestContext } from './context.ts'
import { FileRanges, type ResponsePart } from './file-ranges.ts'
import type { RequestDetails } from './request-details.ts'

/** The connection, as seen by its requests. */
export interface RequestOwner extends ConnectionContext {
  /** The principal of the connection's client. */
  readonly principal: string
  /** Called when a request no longer blocks its connection, so that the next request may start. */
  onAccepted(request: Request): void
  /** Called when a request has its outcome. Responses are sent in request order. */
  onAnswered(request: Request): void
  /** Throttles the client: reads nothing and starts no request for this long. Responses are still sent. */
  mute(durationMs: number): void
  /** The most record bytes that a consumer may get now. See `RequestContext`. */
  readonly recordBytesMax: number
  /** Passes a request to the handler of its API. */
  route(request: Request, frame: Uint8Array): void
}

/** The state of one request, from its arrival to its outcome. */
export class Request implements RequestContext {
  /**
   * The size of the frame. The frame itself is not kept: the decoded body has views of it, and a log may own its
   * records by now.
   */
  readonly sizeBytes: number
  readonly connection: RequestOwner
  readonly broker: BrokerServices
  readonly receivedMs: number
  readonly principal: string
  apiKey = -1
  apiVersion = -1
  correlationId = -1
  clientId: string | null = null
  isAccepted = false
  throttleTimeMs = 0
  details: RequestDetails | undefined
  /** The request-level error code. */
  errorCode: number = errorCodes.NONE
  /** The frame, if it could not be decoded. Nothing references it then, so its memory can be reused. */
  unread: Uint8Array | undefined
  prechecks: RequestContext['prechecks']
  compressedBytes = 0
  /** If set, the router responds with this error and does not run the handler. */
  rejection: KafkaError | undefined
  audit: { onTopicsCreated(request: Request, body: unknown, response: unknown): void } | undefined
  /** Whether an interceptor may inspect or change the response. */
  isIntercepted = false
  /** The bytes of records in the response, including file ranges. */
  recordBytes = 0
  #ranges: FileRanges | undefined
  #access: Access | undefined
  #outcome: RequestOutcome | undefined
  #onSent: (() => void) | undefined

  constructor(options: { sizeBytes: number; connection: RequestOwner; broker: BrokerServices; receivedMs: number }) {
    this.sizeBytes = options.sizeBytes
    this.connection = options.connection
    this.broker = options.broker
    this.receivedMs = options.receivedMs
    this.principal = options.connection.principal
  }

  get clientHost(): string {
    return this.connection.remote.host
  }

  get listenerName(): string {
    return this.connection.listenerName
  }

  get securityProtocol(): string {
    return this.connection.securityProtocol
  }

  get access(): Access {
    this.#access ??= new Access(this, this.broker)
    return this.#access
  }

  get outcome(): RequestOutcome | undefined {
    return this.#outcome
  }

  get takesRanges(): boolean {
    const { securityProtocol, isForwarding } = this.connection
    return (
      !this.isIntercepted &&
      !isForwarding &&
      (securityProtocol === 'PLAINTEXT' || securityProtocol === 'SASL_PLAINTEXT')
    )
  }

  get recordBytesMax(): number {
    return this.connection.recordBytesMax
  }

  placeholderFor(range: FileRange): Uint8Array {
    this.#ranges ??= new FileRanges()
    return this.#ranges.placeholderFor(range)
  }

  /** The memory that the response holds until it is sent. */
  get heldBytes(): number {
    return this.#outcome?.kind === 'response' ? this.#outcome.sizeBytes - (this.#ranges?.sizeBytes ?? 0) : 0
  }

  /** The part of `heldBytes` that is records. */
  get heldRecordBytes(): number {
    return Math.min(this.heldBytes, this.recordBytes - (this.#ranges?.sizeBytes ?? 0))
  }

  /** Discards the file ranges of a response that will not be sent. */
  forgetRanges(): void {
    this.#ranges = undefined
    this.recordBytes = 0
  }

  reportCreatedTopics(request: unknown, response: unknown): void {
    this.audit?.onTopicsCreated(this, request, response)
  }

  accepted(): void {
    if (this.isAccepted) return
    this.isAccepted = true
    this.connection.onAccepted(this)
  }

  runFor(client: ForwardingClient, frame: Uint8Array): Promise<ForwardedOutcome> {
    const { connection, broker, receivedMs } = this
    return new Promise((resolve) => {
      const owner = ownerOfForwarded(connection, client, resolve)
      owner.route(new Request({ sizeBytes: frame.length, connection: owner, broker, receivedMs }), frame)
    })
  }

  whenSent(callback: () => void): void {
    const earlier = this.#onSent
    this.#onSent = callback
    if (earlier === undefined) return
    this.#onSent = () => {
      earlier()
      callback()
    }
  }

  throttle(throttleMs: number): void {
    if (throttleMs <= this.throttleTimeMs) return
    this.throttleTimeMs = throttleMs
    this.connection.mute(throttleMs)
  }

  /** Responds with a complete frame, including its length prefix. */
  respond(chunks: readonly Uint8Array[]): void {
    let sizeBytes = 0
    for (const chunk of chunks) sizeBytes += chunk.length
    this.#end({ kind: 'response', chunks: this.#ranges?.partsOf(chunks) ?? chunks, sizeBytes, onSent: this.#onSent })
  }

  /** Sends the beginning of a response, and then closes the connection. */
  respondInPart(bytes: Uint8Array): void {
    this.#end({ kind: 'response', chunks: [bytes], sizeBytes: bytes.length, onSent: this.#onSent, isLast: true })
  }

  /** Ends the request without a response, as for acks=0. */
  endSilently(): void {
    this.#end({ kind: 'silence' })
  }

  /** Closes the connection once the earlier requests have their responses. */
  closeConnection(reason: string): void {
    this.#end({ kind: 'close', reason })
  }

  #end(outcome: RequestOutcome): void {
    if (this.#outcome !== undefined) return
    this.#outcome = outcome
    this.connection.onAnswered(this)
  }
}

export type RequestOutcome =
  | {
      readonly kind: 'response'
      readonly chunks: readonly ResponsePart[]
      readonly sizeBytes: number
      readonly onSent?: (() => void) | undefined
      /** Set if the connection closes after these bytes. */
      readonly isLast?: true
    }
  | { readonly kind: 'silence' }
  | { readonly kind: 'close'; readonly reason: string }

/**
 * Creates the `RequestOwner` that stands in for the connection of a forwarded request. It has the original client's
 * identity and the listener that the forwarding broker connected to.
 */
function ownerOfForwarded(
  connection: RequestOwner,
  client: ForwardingClient,
  onAnswered: (outcome: ForwardedOutcome) => void,
): RequestOwner {
  return {
    id: connection.id,
    listenerName: connection.listenerName,
    securityProtocol: connection.securityProtocol,
    remote: { host: client.clientHost, port: 0 },
    local: connection.local,
    clientSoftwareName: connection.clientSoftwareName,
    clientSoftwareVersion: connection.clientSoftwareVersion,
    isForwarding: true,
    get isClosing() {
      return connection.isClosing
    },
    principal: client.principal,
    // Never mute the forwarding broker's connection. That broker throttles the client itself.
    mute() {},
    recordBytesMax: Number.POSITIVE_INFINITY,
    onAccepted() {},
    onAnswered: ({ errorCode, outcome }) => onAnswered({ errorCode, ...answerIn(outcome!) }),
    route: (request, frame) => connection.route(request, frame),
  }
}

/** The length prefix of a response, which is stripped inside an Envelope. */
const LENGTH_BYTES = 4

function answerIn(outcome: RequestOutcome): Pick<ForwardedOutcome, 'response' | 'reason'> {
  if (outcome.kind === 'response') {
    // The cast is safe because a forwarded request never has file ranges.
    return { response: joinBytes(outcome.chunks as Uint8Array[]).subarray(LENGTH_BYTES), reason: undefined }
  }
  return { response: undefined, reason: outcome.kind === 'close' ? outcome.reason : 'the request has no response' }
}

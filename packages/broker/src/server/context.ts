import type { SecurityProtocol } from '@ottla/broker-config'
import type { Endpoint } from '@ottla/platform'
import type { CreateTopicsRequest, CreateTopicsResponse } from '@ottla/protocol/messages'
import type { FileRange, Precheck } from '@ottla/storage'
import type { Access, NodeAccess } from '../access/access.ts'
import type { OpenNodeServices, OpenServices } from '../access/broker-services.ts'
import type { AuthorizableRequest } from '../security/authorizer.ts'

/** A handler's context: the request's header and connection, and the broker services that it may use. */
export interface RequestContext extends NodeContext {
  /** The services that need no authorization. */
  readonly broker: OpenServices
  /** The handler's only way to reach resources that need authorization. */
  readonly access: Access
  /**
   * Whether the response is written to a plaintext socket unchanged, so that records can be sent straight from files.
   */
  readonly takesRanges: boolean
  /** The most record bytes that a consumer may get now. 0 while its unsent responses hold too much memory. */
  readonly recordBytesMax: number
  /** The bytes of records in the response. The handler adds to it. */
  recordBytes: number
  /** Reports auto-created topics to the audit log. */
  reportCreatedTopics(request: CreateTopicsRequest, response: CreateTopicsResponse): void
  /**
   * Returns a placeholder byte array that stands for a range of a log file until the response is encoded. See
   * `FileRanges`.
   */
  placeholderFor(range: FileRange): Uint8Array
  /** If a network thread has read a Produce request, its result for each partition, in the order of the request. */
  readonly prechecks?: readonly (Precheck | undefined)[] | undefined
  /** The size of the request's compressed batches. Produce reports it, because a network thread could check them. */
  compressedBytes: number
}

/** The context of a handler that can also run on a controller-only node. */
export interface NodeContext extends AuthorizableRequest {
  readonly connection: ConnectionContext
  readonly broker: OpenNodeServices
  readonly access: NodeAccess
  /**
   * Lets the connection start its next request, which by default waits until this handler finishes. Call it once the
   * request's order in the log or queue is fixed. Responses are still sent in request order.
   */
  accepted(): void
  /** Runs a request from an Envelope on behalf of the client that originally sent it. */
  runFor(client: ForwardingClient, frame: Uint8Array): Promise<ForwardedOutcome>
  /**
   * Mutes the connection for this long, and puts the throttle time in the response. If called several times, the
   * longest time applies.
   */
  throttle(throttleMs: number): void
  /**
   * Registers a callback for when the whole response has been sent. It is not called if the connection closes first.
   */
  whenSent(callback: () => void): void
}

/** The original client of a forwarded request. */
export interface ForwardingClient {
  /** The principal type and name, such as `User:ann`. */
  readonly principal: string
  readonly clientHost: string
}

export interface ForwardedOutcome {
  /** The request-level error code. */
  readonly errorCode: number
  /** The response header and body. `undefined` if the request could not be decoded or has no response. */
  readonly response: Uint8Array | undefined
  /** The reason, if there is no response. */
  readonly reason: string | undefined
}

export interface ConnectionContext {
  /** Unique in this process. */
  readonly id: number
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  /** Whether the client authenticated with a delegation token. */
  readonly isTokenAuthenticated?: boolean
  readonly remote: Endpoint
  readonly local: Endpoint
  /** Set by ApiVersions v3 and later (KIP-511). Until then it is 'unknown'. */
  clientSoftwareName: string
  clientSoftwareVersion: string
  /** Whether a broker forwarded the request on behalf of a client. */
  readonly isForwarding?: boolean
  /** Whether the connection will send no more requests. Handlers should then respond without waiting. */
  readonly isClosing: boolean
  /** Keeps reading while request memory is short, because writes wait for this peer. It must have `CLUSTER_ACTION`. */
  markAsBroker?(): void
}

import type { SecurityProtocol } from '@ottla/broker-config'
import type { Endpoint } from '@ottla/platform'
import type { CreateTopicsRequest, CreateTopicsResponse } from '@ottla/protocol/messages'
import type { FileRange } from '@ottla/storage'
import type { Access, NodeAccess } from '../access/access.ts'
import type { OpenNodeServices, OpenServices } from '../access/broker-services.ts'
import type { AuthorizableRequest } from '../security/authorizer.ts'

/** What a handler knows of the request beside its body, and what it may use of the broker. */
export interface RequestContext extends NodeContext {
  /** What needs no right. */
  readonly broker: OpenServices
  /** How to reach what needs one. */
  readonly access: Access
  /** Whether the response goes to a socket as it is, so that parts of it may come straight from files. */
  readonly takesRanges: boolean
  /** How many bytes of records a consumer may get now; 0 while its unsent responses hold too much memory. */
  readonly recordBytesMax: number
  /** A handler adds the bytes of the records that it puts into the response. */
  recordBytes: number
  /** Records topics that the handler has created automatically in the audit log. */
  reportCreatedTopics(request: CreateTopicsRequest, response: CreateTopicsResponse): void
  /** What to put into the response where the bytes of this range belong. */
  blankFor(range: FileRange): Uint8Array
}

/** The same on a node that need not be a broker. */
export interface NodeContext extends AuthorizableRequest {
  readonly connection: ConnectionContext
  readonly broker: OpenNodeServices
  readonly access: NodeAccess
  /**
   * By default a connection waits for a handler before it starts the next request. A handler calls this
   * once its place in the log or queue is fixed; the next request may then start. Responses still leave
   * in request order.
   */
  accepted(): void
  /** Runs a request that came inside of this one, as the client that a broker has forwarded it for. */
  runFor(client: ForwardingClient, frame: Uint8Array): Promise<ForwardedOutcome>
  /** Mutes the connection for this long from now, and puts the time into the response. The longest of several times counts. */
  throttle(throttleMs: number): void
  /** Calls back when the whole response has left; never where the connection closes before. */
  whenSent(callback: () => void): void
}

/** The client that has sent a request to the broker which forwards it. */
export interface ForwardingClient {
  /** Type and name, such as `User:ann`. */
  readonly principal: string
  readonly clientHost: string
}

export interface ForwardedOutcome {
  /** Of the request as a whole. */
  readonly errorCode: number
  /** Header and body; `undefined` where the request could not be read, or has no response. */
  readonly response: Uint8Array | undefined
  /** Why there is none. */
  readonly reason: string | undefined
}

export interface ConnectionContext {
  /** Unique in this process. */
  readonly id: number
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  /** The client has authenticated with a delegation token. */
  readonly isTokenAuthenticated?: boolean
  readonly remote: Endpoint
  readonly local: Endpoint
  /** Told by ApiVersions v3 and later (KIP-511); 'unknown' before. */
  clientSoftwareName: string
  clientSoftwareVersion: string
  /** A broker has sent the request for its client. */
  readonly isForwarding?: boolean
  /** No request will come any more: a handler answers at once rather than wait for something to happen. */
  readonly isClosing: boolean
}

import {
  type ApiSpec,
  DecodeError,
  decodeRequestHeader,
  encodeResponse,
  errorCodes,
  KafkaError,
  type MessageInput,
  Reader,
  STRING_BYTES_MAX,
} from '@ottla/protocol'
import { apiVersionsApi, saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'
import { invalidCredentials, type SaslAcceptor, type SaslIdentity } from '@ottla/security/server'
import type { Request } from '../server/request.ts'
import type { ServerMechanism } from './server-mechanisms.ts'

export interface LoginOwner {
  /**
   * Completes the login. Returns the lifetime of the session, or 0 for no limit. Throws if the identity is not
   * acceptable.
   */
  succeed(identity: SaslIdentity, mechanism: ServerMechanism): number
  /** Fails the login: waits for the failed authentication delay, calls `respond`, and closes the connection. */
  fail(error: unknown, respond?: () => void): void
  /** Closes the connection without a delay or a response, for a client that does not speak SASL. */
  failAtOnce(error: unknown, request: Request): void
}

/** The size of the API key, version and correlation id. */
const HEADER_BYTES_MIN = 8
/** The first byte of a GSS-API token. Clients of Kafka 0.9 send one without a handshake. */
const GSS_TOKEN_TAG = 0x60
/**
 * A request that is not allowed during a SASL login is decoded, to build its error response, only up to this size. If
 * it is larger, the connection is closed without a response.
 */
const MISPLACED_BYTES_MAX = 8 * 1024
/** The maximum number of tagged fields in a SASL request. The protocol defines none. */
const ELEMENTS_MAX = 64
const UNSUPPORTED_VERSION_PROBES_MAX = 8
/** The maximum length of an error message, which may quote the client and must fit in a protocol string. */
const MESSAGE_LENGTH_MAX = 1024

/**
 * One SASL login on the wire:
 *
 *   [ApiVersions]  SaslHandshake v1  SaslAuthenticate...
 *   [ApiVersions]  SaslHandshake v0  tokens as bare frames...
 */
export class SaslLogin {
  /** Whether the client's version of SaslAuthenticate carries the lifetime of the session. */
  isRenewable = false
  /** The reason that the last token was rejected, kept until the client acknowledges the rejection. */
  rejection: KafkaError | undefined
  readonly #owner: LoginOwner
  readonly #mechanisms: ReadonlyMap<string, ServerMechanism>
  readonly #previousMechanism: string | undefined
  #chosen: { readonly mechanism: ServerMechanism; readonly acceptor: SaslAcceptor } | undefined
  #hasBareTokens = false
  #probesLeft = UNSUPPORTED_VERSION_PROBES_MAX
  /** The request whose token is being verified. */
  #verifying: Request | undefined

  /** `previousMechanism` is set for a re-authentication, and names the mechanism of the existing session. */
  constructor(
    owner: LoginOwner,
    mechanisms: ReadonlyMap<string, ServerMechanism>,
    previousMechanism: string | undefined,
  ) {
    this.#owner = owner
    this.#mechanisms = mechanisms
    this.#previousMechanism = previousMechanism
  }

  get mechanismName(): string | undefined {
    return this.#chosen?.mechanism.name
  }

  get claimedUser(): string | undefined {
    return this.#chosen?.acceptor.claimedUser
  }

  /**
   * Handles the next frame. Returns true if the router should handle it instead, which during a login applies only to
   * ApiVersions.
   */
  take(request: Request, frame: Uint8Array): boolean {
    if (this.#chosen === undefined && this.#isVersionProbe(frame)) return true
    try {
      if (this.#chosen === undefined) this.#takeFirst(request, frame)
      else this.#takeToken(request, frame)
    } catch (error) {
      if (!(error instanceof DecodeError || error instanceof KafkaError)) throw error
      this.#owner.failAtOnce(error, request)
    }
    return false
  }

  /**
   * Ends the login. A verification in progress is abandoned, because it may never finish and its request holds memory.
   */
  close(): void {
    const request = this.#verifying
    this.#verifying = undefined
    this.#chosen?.acceptor.close?.()
    request?.endSilently()
  }

  /**
   * Whether a frame is an ApiVersions request with a version that the broker does not support. Only after such a
   * request may the client send ApiVersions again.
   */
  #isVersionProbe(frame: Uint8Array): boolean {
    if (apiKeyOf(frame) !== apiVersionsApi.key || this.#probesLeft === 0) return false
    if (frame.length > MISPLACED_BYTES_MAX) return false
    const version = new Reader(frame.subarray(2)).int16()
    this.#probesLeft = version > apiVersionsApi.latestStable ? this.#probesLeft - 1 : 0
    return true
  }

  #takeFirst(request: Request, frame: Uint8Array): void {
    const kerberos = this.#mechanisms.get('GSSAPI')
    if (apiKeyOf(frame) === saslHandshakeApi.key) {
      this.#handshake(request, decode(saslHandshakeApi, request, frame).mechanism)
    } else if (frame[0] === GSS_TOKEN_TAG && kerberos !== undefined) {
      this.#chosen = { mechanism: kerberos, acceptor: kerberos.accept(request.broker) }
      this.#hasBareTokens = true
      this.#takeToken(request, frame)
    } else {
      throw new KafkaError('ILLEGAL_SASL_STATE', "expected a SASL handshake; check the client's security.protocol")
    }
  }

  #handshake(request: Request, name: string): void {
    const mechanisms = [...this.#mechanisms.keys()]
    const mechanism = this.#mechanisms.get(name)
    if (mechanism === undefined) {
      const response = { errorCode: errorCodes.UNSUPPORTED_SASL_MECHANISM, mechanisms }
      this.#owner.fail(new Error(`Unsupported SASL mechanism ${name}`), () =>
        respond(saslHandshakeApi, request, response),
      )
      return
    }
    this.#chosen = { mechanism, acceptor: mechanism.accept(request.broker) }
    this.#hasBareTokens = request.apiVersion === 0
    respond(saslHandshakeApi, request, { mechanisms })
  }

  #takeToken(request: Request, frame: Uint8Array): void {
    const previous = this.#previousMechanism
    if (previous !== undefined && previous !== this.mechanismName) {
      this.#owner.fail(new Error(`the session must be renewed with ${previous}`), () => request.endSilently())
    } else if (this.#hasBareTokens) {
      void this.#verify(request, frame)
    } else if (apiKeyOf(frame) === saslAuthenticateApi.key) {
      const { authBytes } = decode(saslAuthenticateApi, request, frame)
      this.isRenewable = request.apiVersion >= 1
      void this.#verify(request, authBytes)
    } else {
      this.#rejectMisplaced(request, frame)
    }
  }

  #rejectMisplaced(request: Request, frame: Uint8Array): void {
    const error = new KafkaError('ILLEGAL_SASL_STATE', 'expected SaslAuthenticate after the SASL handshake')
    const apiKey = apiKeyOf(frame)
    const isServed = request.broker.apis.all().some(({ info }) => info.key === apiKey)
    if (!isServed || frame.length > MISPLACED_BYTES_MAX) throw error
    request.rejection = error
    this.#owner.fail(error, () => request.connection.route(request, frame))
  }

  async #verify(request: Request, token: Uint8Array): Promise<void> {
    const { acceptor, mechanism } = this.#chosen!
    this.#verifying = request
    const [step] = await Promise.allSettled([acceptor.step(token)])
    if (this.#verifying !== request) return
    this.#verifying = undefined
    let sessionLifetimeMs = 0
    try {
      if (step.status === 'rejected') throw step.reason
      if (step.value.identity !== undefined) sessionLifetimeMs = this.#owner.succeed(step.value.identity, mechanism)
    } catch (error) {
      const isForClient = error instanceof KafkaError && error.errorName === 'SASL_AUTHENTICATION_FAILED'
      this.#reject(request, isForClient ? error : invalidCredentials(mechanism.name, error))
      return
    }
    const { reply, rejection } = step.value
    this.rejection = rejection
    if (this.#hasBareTokens) request.respond([framed(reply)])
    else respond(saslAuthenticateApi, request, { errorMessage: '', authBytes: reply, sessionLifetimeMs })
  }

  #reject(request: Request, error: KafkaError): void {
    const response = { errorCode: error.code, errorMessage: error.message.slice(0, MESSAGE_LENGTH_MAX) }
    request.errorCode = error.code
    this.#owner.fail(error, () => {
      if (this.#hasBareTokens) request.endSilently()
      else respond(saslAuthenticateApi, request, response)
    })
  }
}

/** Returns the API key of a frame, or -1 if the frame is too short to be a request. */
export function apiKeyOf(frame: Uint8Array): number {
  return frame.length < HEADER_BYTES_MIN ? -1 : (frame[0]! << 8) | frame[1]!
}

function decode<Body, Response>(api: ApiSpec<Body, Response>, request: Request, frame: Uint8Array): Body {
  const reader = new Reader(frame)
  reader.elementsLeft = ELEMENTS_MAX
  reader.stringBytesMax = STRING_BYTES_MAX
  request.apiKey = reader.int16()
  request.apiVersion = reader.int16()
  request.correlationId = reader.int32()
  if (request.apiVersion < api.oldest || request.apiVersion > api.latestStable) {
    throw new KafkaError('UNSUPPORTED_VERSION', `${api.name} version ${request.apiVersion} is not supported`)
  }
  reader.position = 0
  request.clientId = decodeRequestHeader(reader).clientId
  return api.request.read(reader, request.apiVersion)
}

function respond<Body, Response>(
  api: ApiSpec<Body, Response>,
  request: Request,
  response: MessageInput<Response>,
): void {
  request.respond(encodeResponse(api, request.apiVersion, request.correlationId, response))
}

function framed(token: Uint8Array): Uint8Array {
  const length = Buffer.alloc(4)
  length.writeInt32BE(token.length)
  return Buffer.concat([length, token])
}

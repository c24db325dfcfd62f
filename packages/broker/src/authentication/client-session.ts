import { type BrokerSettings, hasSasl, hasTls, type SecurityProtocol } from '@ottla/broker-config'
import type { Clock, NetworkError, Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { saslHandshakeApi } from '@ottla/protocol/messages'
import { type NameMapping, type SaslIdentity, subjectOf } from '@ottla/security/server'
import { ANONYMOUS, type AuthenticatingConnection, type Authenticator } from '../server/authenticator.ts'
import type { Request } from '../server/request.ts'
import type { AuthenticationHooks, AuthenticationOutcome } from './authentication-hooks.ts'
import type { AuthenticationReporter } from './authentication-reporter.ts'
import type { PendingConnections } from './pending-connections.ts'
import { apiKeyOf, type LoginOwner, SaslLogin } from './sasl-login.ts'
import type { ServerMechanism } from './server-mechanisms.ts'

/** The state that all client sessions of one listener share. */
export interface SessionListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  readonly clock: Clock
  readonly settings: BrokerSettings
  readonly mechanisms: ReadonlyMap<string, ServerMechanism>
  readonly userOfSubject: NameMapping
  readonly hooks: AuthenticationHooks
  readonly pending: PendingConnections
  readonly reporter: AuthenticationReporter
}

const NEVER = Number.POSITIVE_INFINITY
/** As in Kafka, a connection may re-authenticate once a second. */
const RENEWAL_INTERVAL_MS = 1_000
/** The maximum logged length of a string that an unauthenticated client sent. */
const REPORTED_LENGTH_MAX = 400

/** The identity of one connection over time: TLS handshake, SASL login, expiry and re-authentication (KIP-368). */
export class ClientSession implements Authenticator, LoginOwner {
  principal = ANONYMOUS
  isTokenAuthenticated = false
  isPending = true
  readonly #listener: SessionListener
  readonly #connection: AuthenticatingConnection
  #state: 'securing' | 'logging-in' | 'authenticated' | 'failed' | 'closed' = 'securing'
  #certificate: Uint8Array | undefined
  #login: SaslLogin | undefined
  #mechanism: string | undefined
  #deadline: Timer | undefined
  #isDelaying = false
  /** The time at which the session expires. This and the time of the last re-authentication use the monotonic clock. */
  #expiresMs = NEVER
  #renewedMs = -NEVER

  constructor(listener: SessionListener, connection: AuthenticatingConnection) {
    this.#listener = listener
    this.#connection = connection
    listener.pending.add(connection)
    this.#setDeadline()
    if (!hasTls(listener.protocol)) this.#beginLogin()
  }

  onSecured(certificate: Uint8Array | undefined): void {
    if (this.#state !== 'securing') return
    this.#certificate = certificate
    if (hasSasl(this.#listener.protocol)) {
      this.#beginLogin()
      return
    }
    try {
      this.#establish(this.#principalOf(this.#certificateUser()))
    } catch (error) {
      this.#abort(error)
    }
  }

  admit(request: Request, frame: Uint8Array): boolean {
    if (this.#state === 'authenticated') return this.#expiresMs === NEVER || this.#admitExpiring(request, frame)
    if (this.#login === undefined) request.endSilently()
    else if (frame.length > this.#listener.settings.saslServerMaxReceiveSize) {
      this.fail(this.#tooLarge(frame.length), () => request.endSilently())
    } else return this.#login.take(request, frame)
    return false
  }

  mayRead({ announcedBytes, heldBytes, hasRequests }: Parameters<Authenticator['mayRead']>[0]): boolean {
    const { pending, settings } = this.#listener
    pending.setHeldBytes(this.#connection, heldBytes)
    if (announcedBytes <= settings.saslServerMaxReceiveSize) return this.#state !== 'failed'
    // The next request exceeds the size limit for unauthenticated clients. It may be pipelined after the messages that
    // complete the login, so fail only once no earlier request is in progress.
    if (!hasRequests) this.fail(this.#tooLarge(announcedBytes))
    return false
  }

  onInvalidFrame(reason: string): void {
    this.fail(new Error(reason))
  }

  onClose(error: NetworkError | undefined): void {
    // Health checks connect and then close or reset: that is not a failed authentication.
    if (this.#state === 'securing' && error !== undefined && error.kind !== 'reset') {
      this.#markFailed(new Error('SSL handshake failed', { cause: error.cause }))
    }
    if (this.#login?.rejection !== undefined) this.fail(this.#login.rejection)
    this.#endLogin('closed')
    // While the failed authentication delay runs, the closed connection still counts as an unauthenticated connection.
    // Otherwise a password guesser could skip the delay by disconnecting.
    if (!this.#isDelaying) this.#listener.pending.remove(this.#connection)
  }

  succeed({ user, expiresAtMs = NEVER, isDelegationToken = false }: SaslIdentity, mechanism: ServerMechanism): number {
    const { clock, reporter } = this.#listener
    // The owner of a delegation token is already a principal, and must not be mapped again.
    const principal = isDelegationToken ? `User:${user}` : this.#principalOf(user)
    if (!this.isPending && principal !== this.principal) {
      const [before, after] = [this.principal, principal].map((name) => name.replace(':', '.'))
      const message = `Cannot change principals during re-authentication from ${before}: ${after}`
      throw new KafkaError('SASL_AUTHENTICATION_FAILED', message)
    }
    const remainingMs = Math.min(mechanism.sessionMsMax, expiresAtMs - clock.now())
    if (Number.isNaN(remainingMs)) throw new Error('the expiry of the credential is not a number')
    // A lifetime of 0 would tell the client that the session never ends.
    const lifetimeMs = Math.max(1, Math.floor(remainingMs))
    this.#expiresMs = clock.monotonicMs() + lifetimeMs
    this.#mechanism = mechanism.name
    this.isTokenAuthenticated = isDelegationToken
    if (this.#login?.isRenewable === false) reporter.count('notRenewable')
    this.#establish(principal)
    return Number.isSafeInteger(lifetimeMs) ? lifetimeMs : 0
  }

  fail(error: unknown, respond?: () => void): void {
    if (this.#state === 'failed' || this.#state === 'closed') {
      respond?.()
      return
    }
    const { clock, settings, pending } = this.#listener
    this.#markFailed(error)
    this.#isDelaying = true
    clock.setTimer(settings.connectionFailedAuthenticationDelayMs, () => {
      this.#isDelaying = false
      if (this.#state === 'closed') pending.remove(this.#connection)
      else this.#connection.drain()
      respond?.()
    })
  }

  failAtOnce(error: unknown, request: Request): void {
    this.#markFailed(error)
    this.#connection.drain()
    request.endSilently()
  }

  /** Expiry is checked when a request arrives, so an idle connection stays open and can still re-authenticate. */
  #admitExpiring(request: Request, frame: Uint8Array): boolean {
    const nowMs = this.#listener.clock.monotonicMs()
    if (apiKeyOf(frame) === saslHandshakeApi.key && nowMs - this.#renewedMs >= RENEWAL_INTERVAL_MS) {
      this.#renewedMs = nowMs
      this.#beginLogin()
      return this.admit(request, frame)
    }
    if (nowMs <= this.#expiresMs) return true
    this.#endLogin('failed')
    this.#listener.reporter.count('expired')
    request.closeConnection(`the session of ${this.principal} has expired`)
    return false
  }

  #setDeadline(): void {
    const { clock, settings } = this.#listener
    const timeoutMs = settings.connectionAuthenticationTimeoutMs
    this.#deadline = clock.setTimer(timeoutMs, () => {
      this.#abort(new Error(`not authenticated within connection.authentication.timeout.ms=${timeoutMs}`))
    })
  }

  #beginLogin(): void {
    this.#state = 'logging-in'
    this.#login = new SaslLogin(this, this.#listener.mechanisms, this.#mechanism)
  }

  #endLogin(state: 'authenticated' | 'failed' | 'closed'): void {
    this.#state = state
    this.#deadline?.cancel()
    this.#deadline = undefined
    // Clear `#login` before closing it: closing may complete a request and start the next request, which must not see
    // the closed login.
    const login = this.#login
    this.#login = undefined
    login?.close()
  }

  #certificateUser(): string {
    if (this.#certificate === undefined) return 'ANONYMOUS'
    const subject = subjectOf(this.#certificate)
    const user = this.#listener.userOfSubject(subject)
    if (user === undefined) throw new Error(`no rule of ssl.principal.mapping.rules matches ${subject}`)
    return user
  }

  #principalOf(user: string): string {
    // A hook written in plain JavaScript may return any type.
    if (typeof user !== 'string') throw new Error('the credential names no user')
    const { buildPrincipal } = this.#listener.hooks
    if (buildPrincipal === undefined) return `User:${user}`
    const principal = buildPrincipal({ ...this.#origin(), user, certificate: this.#certificate })
    if (!/^[^:]+:./s.test(principal)) throw new Error(`buildPrincipal returned ${principal}; expected Type:name`)
    return principal
  }

  #establish(principal: string): void {
    this.#report({ outcome: 'succeeded', principal })
    this.#endLogin('authenticated')
    this.principal = principal
    this.isPending = false
    this.#listener.pending.remove(this.#connection)
  }

  #abort(error: unknown): void {
    this.#markFailed(error)
    this.#connection.close(undefined)
  }

  #markFailed(error: unknown): void {
    const claimedUser = this.#login?.claimedUser?.slice(0, REPORTED_LENGTH_MAX)
    this.#report({ outcome: 'failed', claimedUser, reason: reasonOf(error).slice(0, REPORTED_LENGTH_MAX) })
    this.#endLogin('failed')
  }

  #report(outcome: AuthenticationOutcome): void {
    this.#listener.reporter.report({ ...this.#origin(), ...outcome, isReauthentication: !this.isPending })
  }

  #origin() {
    const { name: listenerName, protocol: securityProtocol } = this.#listener
    const mechanism = this.#login?.mechanismName ?? this.#mechanism
    return { listenerName, securityProtocol, clientHost: this.#connection.remote.host, mechanism }
  }

  #tooLarge(sizeBytes: number): Error {
    const limit = this.#listener.settings.saslServerMaxReceiveSize
    return new Error(`a message of ${sizeBytes} bytes exceeds sasl.server.max.receive.size=${limit}`)
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  // OpenSSL errors have a `reason`, which is the message without source positions.
  const { reason = error.message } = error as { reason?: string }
  return error.cause === undefined ? reason : `${reason}: ${reasonOf(error.cause)}`
}

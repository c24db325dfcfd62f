import { setTimeout as delay } from 'node:timers/promises'
import { type ApiSpec, decodeRequestHeader, decodeResponse, Reader } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { ScramReplay, withTimesOfNow } from './sasl-tokens.ts'
import { apisByKey, type Caller, differenceOf, errorCodesIn, frameOf } from './secured-broker.ts'

export interface SaslStep {
  readonly send?: string
  readonly receive?: string
  readonly as?: string
  readonly late?: boolean
  readonly closed?: boolean
  readonly meanwhile?: string
}

export interface ExchangeSetup {
  readonly name: string
  readonly caller: Caller
  /** The delegation token that replaces the recorded one. */
  readonly token: { readonly tokenId: string; readonly hmac: Uint8Array }
  readonly jwtsBeganAt: number
}

/** The API and version of the expected response. Undefined for a raw SASL token. */
type Asked = { readonly api: ApiSpec<unknown, unknown>; readonly version: number } | undefined

export const FAILURE_DELAY_MS = 500
const QUIET_MS = 1_200
const PATIENCE_MS = 15_000
const LIFETIME_TOLERANCE_MS = 3_000

/** Replays one recorded SASL connection. It sends the recorded bytes with fresh nonces, proofs, tokens and times. */
export class SaslExchange {
  readonly #setup: ExchangeSetup
  readonly #asked: Asked[] = []
  #scram: ScramReplay | undefined
  #sentMs = 0

  constructor(setup: ExchangeSetup) {
    this.#setup = setup
  }

  /** Replays one step and returns the difference, if any. */
  async play(step: SaslStep): Promise<string | undefined> {
    const { raw } = this.#setup.caller
    if (step.send !== undefined) {
      raw.send(this.#outgoing(Buffer.from(step.send, 'hex'), step.as ?? ''))
      this.#sentMs = performance.now()
      return undefined
    }
    const wanted = step.receive !== undefined ? 'a frame' : step.closed ? 'closed' : 'open'
    const quiet = new AbortController()
    const next = await Promise.race([
      raw.nextFrame().catch(() => 'closed'),
      delay(wanted === 'open' ? QUIET_MS : PATIENCE_MS, 'open', { signal: quiet.signal }),
    ]).finally(() => quiet.abort())
    // Check only that the response is not early, because a loaded machine can make any response late.
    const isEarly = step.late && performance.now() - this.#sentMs < FAILURE_DELAY_MS * 0.9
    const difference =
      typeof next === 'string' || step.receive === undefined
        ? differenceOf(typeof next === 'string' ? next : 'a frame', wanted)
        : this.#compare(next.subarray(4), Buffer.from(step.receive, 'hex').subarray(4))
    return difference ?? (isEarly ? 'came without the delay' : undefined)
  }

  #outgoing(frame: Buffer, title: string): Uint8Array {
    const { name, token } = this.#setup
    if (title.startsWith('token')) {
      const bytes = this.#token(frame.subarray(4))
      this.#asked.push(undefined)
      return Buffer.concat([Buffer.of(0, 0, bytes.length >> 8, bytes.length & 255), bytes])
    }
    if (!/^\w+ v\d/.test(title)) return frame
    const api = apisByKey.get(frame.readInt16BE(4))!
    const version = frame.readInt16BE(6)
    this.#asked.push({ api, version: version > api.latestStable ? 0 : version })
    if (version > api.latestStable) return frame
    const reader = new Reader(frame.subarray(4))
    decodeRequestHeader(reader)
    const request = api.request.read(reader, version) as { mechanism?: string; authBytes?: Uint8Array; hmac?: unknown }
    if (request.mechanism?.startsWith('SCRAM')) this.#scram = new ScramReplay(request.mechanism)
    if (request.authBytes !== undefined) return frameOf(api, { authBytes: this.#token(request.authBytes) }, version)
    if (request.hmac === undefined || name.includes('unknown-hmac')) return frame
    return frameOf(api, { ...request, hmac: token.hmac }, version)
  }

  #token(bytes: Uint8Array): Buffer {
    const { name, token, jwtsBeganAt } = this.#setup
    const text = Buffer.from(bytes).toString('latin1')
    if (this.#scram === undefined) return Buffer.from(withTimesOfNow(text, jwtsBeganAt), 'latin1')
    const own = name.includes('unknown-id') ? text : text.replace(/(?<=^n,,n=)[\w-]{22}(?=,)/, token.tokenId)
    const { user } = this.#scram
    const password = user === token.tokenId ? Buffer.from(token.hmac).toString('base64') : `${user}-secret`
    return Buffer.from(this.#scram.send(own, /wrong-(password|hmac)/.test(name) ? 'wrong' : password))
  }

  #compare(seen: Buffer, recorded: Buffer): string | undefined {
    const asked = this.#asked.shift()
    if (asked === undefined) return this.#compareTokens(seen, recorded)
    // The recording keeps only the beginning of this response.
    if (asked.api.key === messages.apiVersionsApi.key) return differenceOf(seen.readInt16BE(4), recorded.readInt16BE(4))
    const both = [seen, recorded].map((frame) => decodeResponse(asked.api, asked.version, frame))
    const errors = differenceOf(errorCodesIn(both[0]), errorCodesIn(both[1]))
    if (errors !== undefined) return `${asked.api.name} errors ${errors}`
    if (asked.api.key !== messages.saslAuthenticateApi.key) return differenceOf(factsOf(both[0]), factsOf(both[1]))
    const [ours, theirs] = both as [messages.SaslAuthenticateResponse, messages.SaslAuthenticateResponse]
    const [lifetimeMs, recordedMs] = [ours.sessionLifetimeMs, theirs.sessionLifetimeMs]
    const isClose =
      lifetimeMs > 0 === recordedMs > 0 && Math.abs(lifetimeMs - recordedMs) < LIFETIME_TOLERANCE_MS + recordedMs / 1000
    return isClose
      ? this.#compareTokens(ours.authBytes, theirs.authBytes)
      : `lifetime ${lifetimeMs}, recorded ${recordedMs}`
  }

  #compareTokens(seen: Uint8Array, recorded: Uint8Array): string | undefined {
    const texts = [seen, recorded].map((bytes) => Buffer.from(bytes).toString()) as [string, string]
    return differenceOf(...(this.#scram?.receive(...texts) ?? texts))
  }
}

/**
 * Extracts the compared fields: the mechanisms of a SaslHandshake response, or the owner and lifetimes of a new
 * delegation token.
 */
function factsOf(response: unknown): unknown {
  const {
    mechanisms,
    principalName,
    issueTimestampMs: issuedMs = 0,
    ...token
  } = response as Partial<messages.SaslHandshakeResponse & messages.CreateDelegationTokenResponse>
  if (principalName === undefined) return mechanisms?.toSorted()
  return [principalName, token.expiryTimestampMs! - issuedMs, token.maxTimestampMs! - issuedMs]
}

import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { createLogger } from '@ottla/platform/node'
import { type ApiSpec, decodeResponse, encodeRequest, errorNameOf, joinBytes, type MessageInput } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { RawConnection } from '@ottla/rig'

export const UNSECURED_VALIDATOR =
  'org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler'

export const WITH_AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
}

export const apisByKey = new Map(
  Object.values(messages).flatMap((each) =>
    'key' in each ? [[each.key, each as ApiSpec<unknown, unknown>] as const] : [],
  ),
)

/**
 * Starts an in-process broker. Any user can authenticate with PLAIN and the password `NAME-secret`, unless `passwords`
 * overrides it.
 */
export function startSecured(
  settings: Readonly<Record<string, string>>,
  passwords: Readonly<Record<string, string>> = {},
  directory?: string,
): Promise<DiskBroker> {
  return startDiskBroker({
    ...(directory !== undefined && { directory }),
    settings: {
      'sasl.enabled.mechanisms': 'PLAIN',
      'delegation.token.secret.key': 'golden',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      ...settings,
    },
    authentication: {
      verifyPassword: ({ username, password }) => password === (passwords[username] ?? `${username}-secret`),
    },
    logger: createLogger({ level: 'error' }),
  })
}

export function addressOf({ broker }: DiskBroker, listener: string): { host: string; port: number } {
  return [...broker.listeners, ...broker.controllerListeners].find(({ name }) => name === listener)!
}

/** A connection that sends each request in exactly the version that the caller names. */
export class Caller {
  readonly raw: RawConnection

  static async open(address: { host: string; port: number }, user?: string): Promise<Caller> {
    const caller = new Caller(await RawConnection.open(address))
    if (user !== undefined && !(await caller.logIn(user))) throw new Error(`${user} cannot log in`)
    return caller
  }

  constructor(raw: RawConnection) {
    this.raw = raw
  }

  async logIn(user: string): Promise<boolean> {
    await this.ask(messages.saslHandshakeApi, { mechanism: 'PLAIN' })
    const response = await this.ask(messages.saslAuthenticateApi, {
      authBytes: Buffer.from(`\0${user}\0${user}-secret`),
    })
    return response?.errorCode === 0
  }

  /** Sends a request. Returns undefined if the broker closes the connection. */
  async ask<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    version = api.latestStable,
  ): Promise<Response | undefined> {
    this.raw.send(frameOf(api, request, version))
    return this.nextResponse(api, version)
  }

  /**
   * Reads the next response. Returns undefined if the broker closes the connection, which is the only reason for
   * `nextFrame` to reject.
   */
  async nextResponse<Request, Response>(
    api: ApiSpec<Request, Response>,
    version: number,
  ): Promise<Response | undefined> {
    const [frame] = await Promise.allSettled([this.raw.nextFrame()])
    return frame.status === 'fulfilled' ? decodeResponse(api, version, frame.value.subarray(4)) : undefined
  }

  /** Sends a setup request, and throws if the response contains any error. */
  async must<Request, Response>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    version?: number,
  ): Promise<Response> {
    const response = await this.ask(api, request, version)
    const errors = response === undefined ? ['closed'] : errorCodesIn(response).map(errorNameOf)
    if (errors.length > 0) throw new Error(`${api.name} failed: ${errors.join()}`)
    return response!
  }
}

export function frameOf<Request, Response>(
  api: ApiSpec<Request, Response>,
  request: MessageInput<Request>,
  version: number,
): Uint8Array {
  return joinBytes(encodeRequest(api, version, { correlationId: 1, clientId: 'behave' }, request))
}

/** Yields the name and value of every scalar field in a message, recursively. */
export function* leavesOf(value: unknown, field = ''): Generator<[field: string, value: unknown]> {
  if (Array.isArray(value)) for (const element of value) yield* leavesOf(element, field)
  else if (typeof value !== 'object' || value === null || value instanceof Uint8Array) yield [field, value]
  else for (const [name, inner] of Object.entries(value)) yield* leavesOf(inner, name)
}

export function errorCodesIn(response: unknown): number[] {
  return [...leavesOf(response)].flatMap(([field, code]) => (/errorCode$/i.test(field) && code ? [code as number] : []))
}

/** Formats an error code as the recordings do. */
export function codeText(code: number): string {
  return code === 0 ? 'NONE' : `${errorNameOf(code)}(${code})`
}

/** Describes the difference between two values, or returns undefined if they are equal. */
export function differenceOf(seen: unknown, recorded: unknown): string | undefined {
  const [ours, theirs] = [seen, recorded].map((value) => JSON.stringify(value))
  return ours === theirs ? undefined : `${ours}, recorded ${theirs}`
}

import { HttpError } from '@ottla/http-server'
import { type Clock, maskUrlPasswords, messageOf, sleepOn } from '@ottla/platform'
import type { GapListing } from '@ottla/platform/gaps'
import { readResponseText } from '@ottla/security'
import type { StringMap } from '../format/metadata.ts'
import type { Viewer } from './viewer.ts'

interface State {
  readonly state: string
  readonly trace?: string
}

export interface Connector {
  readonly info: { readonly name: string; readonly config: StringMap }
  readonly status: { readonly connector: State; readonly tasks: readonly State[] }
}

const TIMEOUT_MS = 30_000
const RESPONSE_BYTES_MAX = 64 * 1024 * 1024
const POLL_MS = 200

/** Calls Connect's REST API for a user. A login in the URL takes precedence over the user's. */
export class TableConnectors {
  readonly #url: URL
  readonly #clock: Clock

  constructor(url: string, clock: Clock) {
    this.#url = new URL(url)
    this.#clock = clock
  }

  /** Returns the Iceberg sinks by name. */
  async list(user: Viewer): Promise<Map<string, Connector>> {
    const all = await this.#call<Record<string, Connector>>(user, 'GET', '?expand=status&expand=info')
    return new Map(
      Object.entries(all).filter(
        ([, { info, status }]) => status && /Iceberg/.test(info?.config['connector.class'] ?? ''),
      ),
    )
  }

  /** Resolves when the connector has a status, because Connect does not list it before. */
  async create(user: Viewer, name: string, config: StringMap): Promise<void> {
    await this.#call(user, 'POST', '', { name, config })
    await this.#waitFor(`the start of ${name}`, async () => (await this.list(user)).has(name))
  }

  /** Resolves when the tasks have ended, so that none of them writes to the table afterwards. */
  async stop(user: Viewer, name: string): Promise<void> {
    await this.#call(user, 'PUT', `/${encodeURIComponent(name)}/stop`)
    await this.#waitFor(`the end of the tasks of ${name}`, async () => {
      const status = (await this.list(user)).get(name)?.status
      return status === undefined || (status.connector.state === 'STOPPED' && status.tasks.length === 0)
    })
  }

  async restartFailed(user: Viewer, name: string): Promise<void> {
    await this.#call(user, 'POST', `/${encodeURIComponent(name)}/restart?includeTasks=true&onlyFailed=true`)
  }

  async listGaps(user: Viewer, name: string): Promise<GapListing[]> {
    return (await this.#call<{ gaps: GapListing[] }>(user, 'GET', `/${encodeURIComponent(name)}/gaps`)).gaps
  }

  async acknowledgeGap(user: Viewer, name: string, id: string): Promise<void> {
    await this.#call(user, 'POST', `/${encodeURIComponent(name)}/gaps/${encodeURIComponent(id)}/acknowledge`)
  }

  /** Connect restarts the tasks with the new settings. */
  async reconfigure(user: Viewer, name: string, config: StringMap): Promise<void> {
    await this.#call(user, 'PUT', `/${encodeURIComponent(name)}/config`, config)
  }

  async delete(user: Viewer, name: string): Promise<void> {
    await this.#call(user, 'DELETE', `/${encodeURIComponent(name)}`)
  }

  async #waitFor(event: string, hasHappened: () => Promise<boolean>): Promise<void> {
    for (
      const endMs = this.#clock.monotonicMs() + TIMEOUT_MS;
      !(await hasHappened());
      await sleepOn(this.#clock, POLL_MS)
    ) {
      if (this.#clock.monotonicMs() > endMs)
        throw new HttpError(504, `Connect has not reported ${event} within ${TIMEOUT_MS} ms`)
    }
  }

  async #call<T>(user: Viewer, method: string, path: string, body?: object): Promise<T> {
    const { origin, pathname, username, password } = this.#url
    const login = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64')
    const authorization = username ? `Basic ${login}` : user.authorization
    try {
      const response = await fetch(`${origin}${pathname.replace(/\/$/, '')}/connectors${path}`, {
        method,
        headers: { ...(body && { 'content-type': 'application/json' }), ...(authorization && { authorization }) },
        body: body ? JSON.stringify(body) : null,
        redirect: 'error',
        signal: AbortSignal.timeout(TIMEOUT_MS),
      })
      if (response.status === 401) throw new HttpError(403, `Connect at ${origin} rejected the login`)
      const result = JSON.parse((await readResponseText(response, RESPONSE_BYTES_MAX)) || '{}')
      if (response.ok) return result
      throw new HttpError(
        response.status < 500 ? response.status : 502,
        `Connect rejected the request: ${result.message}`,
      )
    } catch (cause) {
      if (cause instanceof HttpError) throw cause
      throw new HttpError(
        502,
        `Connect at ${origin} did not respond: ${maskUrlPasswords(messageOf((cause as Error).cause ?? cause))}`,
        { cause },
      )
    }
  }
}

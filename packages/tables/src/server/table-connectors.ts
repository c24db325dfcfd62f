import { HttpError } from '@ottla/http-server'
import { type Clock, maskUrlPasswords, messageOf, sleepOn } from '@ottla/platform'
import type { GapListing } from '@ottla/platform/gaps'
import { ConnectApi } from '@ottla/platform/internal/connect-api'
import { fetchService, jsonRequest } from '@ottla/platform/internal/fetch-service'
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
    const all = await this.#api(user).list(['status', 'info'])
    return new Map(
      Object.entries(all).filter(
        ([, { info, status }]) => status && /Iceberg/.test(info?.config['connector.class'] ?? ''),
      ),
    )
  }

  /** Resolves when the connector has a status, because Connect does not list it before. */
  async create(user: Viewer, name: string, config: StringMap): Promise<void> {
    await this.#api(user).create(name, config)
    await this.#waitFor(`the start of ${name}`, async () => (await this.list(user)).has(name))
  }

  /** Resolves when the tasks have ended, so that none of them writes to the table afterwards. */
  async stop(user: Viewer, name: string): Promise<void> {
    await this.#api(user).setState(name, 'stop')
    await this.#waitFor(`the end of the tasks of ${name}`, async () => {
      const status = (await this.list(user)).get(name)?.status
      return status === undefined || (status.connector.state === 'STOPPED' && status.tasks.length === 0)
    })
  }

  async restartFailed(user: Viewer, name: string): Promise<void> {
    await this.#api(user).restart(name, { onlyFailed: true })
  }

  async listGaps(user: Viewer, name: string): Promise<GapListing[]> {
    return this.#api(user).gaps(name)
  }

  async acknowledgeGap(user: Viewer, name: string, id: string): Promise<void> {
    await this.#api(user).acknowledgeGap(name, id)
  }

  /** Connect restarts the tasks with the new settings. */
  async reconfigure(user: Viewer, name: string, config: StringMap): Promise<void> {
    await this.#api(user).configure(name, config)
  }

  async delete(user: Viewer, name: string): Promise<void> {
    await this.#api(user).delete(name)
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

  #api(user: Viewer): ConnectApi {
    return new ConnectApi((method, path, body) => this.#send(user, method, path, body))
  }

  async #send(user: Viewer, method: string, path: string, body?: object): Promise<unknown> {
    const { origin, pathname, username, password } = this.#url
    const login = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64')
    const authorization = username ? `Basic ${login}` : user.authorization
    try {
      const url = `${origin}${pathname.replace(/\/$/, '')}${path}`
      const response = await fetchService(url, jsonRequest(method, authorization, body), { timeoutMs: TIMEOUT_MS })
      if (response.status === 401) throw new HttpError(403, `Connect at ${origin} rejected the login`)
      if (response.status === 200 && response.body === undefined) throw new Error('the response is not JSON')
      if (response.status < 300) return response.body
      throw new HttpError(
        response.status < 500 ? response.status : 502,
        `Connect rejected the request: ${Object(response.body).message ?? `status ${response.status}`}`,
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

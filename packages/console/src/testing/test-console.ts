import { once } from 'node:events'
import { request } from 'node:http'
import { text } from 'node:stream/consumers'
import type { DiskBroker } from '@ottla/broker/testing'
import { createLogger } from '@ottla/platform/node'
import { WebSocket } from 'ws'
import type { ReadName, ResultOf, SearchEvent, SessionInfo } from '../api.ts'
import type { ConsoleOptions } from '../console-options.ts'
import { type RunningConsole, startConsole } from '../console-server.ts'

type Headers = Record<string, string>

/** A console on a free port, with a client that acts as one user. */
export class TestConsole {
  readonly running: RunningConsole
  /** Sent with each request. */
  headers: Headers = {}

  static async start({ bootstrap, platform }: DiskBroker, options: Partial<ConsoleOptions> = {}): Promise<TestConsole> {
    const defaults = { listener: { host: '127.0.0.1', port: 0 }, kafka: { bootstrapServers: bootstrap }, platform }
    const quiet = { ...platform, logger: createLogger({ destination: { write: () => {} } }) }
    const served = new TestConsole(
      await startConsole({ ...defaults, platform: quiet, files: { 'index.html': 'page' }, ...options }),
    )
    await served.#takeToken()
    return served
  }

  private constructor(running: RunningConsole) {
    this.running = running
  }

  /** Sends a GET, or a POST if there is a body. It avoids `fetch`, which does not allow a custom `host` header. */
  async ask(path: string, body?: object, headers: Headers = {}) {
    const sent = request({
      ...this.running.listener,
      path,
      agent: false,
      method: body ? 'POST' : 'GET',
      headers: { ...(body && { 'content-type': 'application/json' }), ...this.headers, ...headers },
    })
    const [response] = await once(sent.end(body && JSON.stringify(body)), 'response')
    return { status: response.statusCode as number, headers: response.headers as Headers, text: await text(response) }
  }

  async read<Name extends ReadName>(name: Name, query: Headers = {}): Promise<ResultOf<Name>> {
    const { status, text } = await this.ask(`/api/${name}?${new URLSearchParams(query)}`)
    if (status !== 200) throw new Error(`${status} ${text}`)
    return JSON.parse(text)
  }

  async signIn(username: string, password: string): Promise<void> {
    const { headers } = await this.ask('/api/sign-in', { username, password })
    this.headers = { cookie: String(headers['set-cookie']).split(';')[0]! }
    await this.#takeToken()
  }

  async openSocket(opening: object, headers: Headers = {}): Promise<WebSocket> {
    const socket = new WebSocket(`ws://127.0.0.1:${this.running.listener.port}/api/socket`, {
      headers: { ...this.headers, ...headers },
    })
    await once(socket, 'open')
    socket.send(JSON.stringify({ token: this.headers['x-csrf-token'], ...opening }))
    return socket
  }

  /** One page of a search. */
  async search(query: Headers, rest?: SearchEvent['rest']): Promise<SearchEvent> {
    const events: (SearchEvent & { error?: string })[] = []
    const socket = await this.openSocket({ query, rest })
    await once(
      socket.on('message', (data) => events.push(JSON.parse(String(data)))),
      'close',
    )
    const last = events.at(-1)!
    if (last.error !== undefined) throw new Error(last.error)
    return { ...last, messages: events.flatMap(({ messages }) => messages) }
  }

  async #takeToken(): Promise<void> {
    const { token } = JSON.parse((await this.ask('/api/session')).text) as SessionInfo
    if (token !== undefined) this.headers['x-csrf-token'] = token
  }
}

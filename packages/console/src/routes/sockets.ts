import { type FastifyInstance, HttpError } from '@ottla/http-server'
import { type Call, mountApi } from '@ottla/http-server/api'
import { acceptWebSocket, closeWhenSilent, type WebSocket } from '@ottla/http-server/websocket'
import { z } from 'zod'
import type { CallContext } from '../calls/call.ts'
import { toHttpError } from '../errors.ts'
import { type SearchEvent, searchPage, tail } from '../messages/search.ts'
import { messageQuery, Selection } from '../messages/selection.ts'
import { type SqlEvent, streamResults } from '../sql/query-results.ts'
import { sqlInput } from '../sql/sql-requests.ts'
import type { Gate } from './gate.ts'

/**
 * An event that is sent to the browser each time the console has sampled the cluster, or has found a silent broker.
 * The web page then reloads the data that it shows. Ages are relative, because the browser's clock may be wrong.
 */
export interface LiveEvent {
  readonly atMs: number | undefined
  /** The age of the latest sample. */
  readonly ageMs: number | undefined
  /** The time after which the page reports its data as stale, unless another event arrives. */
  readonly staleInMs: number
  /** The brokers that do not respond, each with the duration of its silence. */
  readonly silent: readonly { readonly id: number; readonly silentMs: number }[]
  /** Why the cluster could not be sampled. */
  readonly failure: string | undefined
  readonly gaps: readonly string[]
}

const SOCKETS_MAX = 500
const PING_EVERY_MS = 30_000
const offset = z.number().int().min(0)

/**
 * The schema of the only message that the browser sends on a WebSocket. With `query`, the message starts a search.
 * With `sql`, it runs a SQL query. Otherwise it subscribes to notifications of new cluster snapshots.
 */
const opening = z.object({
  token: z.string(),
  query: messageQuery.optional(),
  sql: sqlInput.optional(),
  rest: z.array(z.object({ partition: offset, start: offset, end: offset })).optional(),
})

/**
 * The WebSockets at `/api/socket`. Each browser tab opens one for notifications of new cluster snapshots, and one for
 * each message search or SQL query.
 */
export class Sockets {
  readonly #gate: Gate
  readonly #open = new Set<WebSocket>()
  #isStopped = false

  constructor(gate: Gate) {
    this.#gate = gate
  }

  addRoute(server: FastifyInstance): void {
    const handle = ({ user, reply }: Call<CallContext>) => {
      if (this.#open.size >= SOCKETS_MAX) throw new HttpError(503, 'Too many pages are open')
      if (this.#isStopped) throw new HttpError(503, 'The console is stopping')
      return acceptWebSocket(reply.raw, { messageBytesMax: 1024 * 1024 }, (socket) => this.#serve(socket, user))
    }
    mountApi(server, {
      routes: [{ method: 'GET', path: '/api/socket', isStreaming: true, handle }],
      authenticate: ({ headers }) => this.#gate.contextOf(headers),
      acceptsHead: true,
    })
  }

  stop(): void {
    this.#isStopped = true
    for (const socket of this.#open) socket.terminate()
  }

  #serve(socket: WebSocket, context: CallContext): void {
    const closed = new AbortController()
    const { signal } = closed
    this.#open.add(socket)
    socket.once('close', () => this.#open.delete(socket))
    socket.on('error', () => socket.terminate()).once('close', () => closed.abort())
    context.ended.addEventListener('abort', () => socket.terminate(), { signal })
    // Detect a browser that vanished without closing, whose search would otherwise keep running.
    closeWhenSilent(socket, this.#gate.options.platform.clock, PING_EVERY_MS)
    socket.once('message', (data) => {
      this.#answer(socket, context, String(data), signal).catch((error: unknown) => {
        if (signal.aborted || socket.readyState !== socket.OPEN) return
        const rejection = error instanceof SyntaxError ? error : toHttpError(error)
        if (rejection === undefined) this.#gate.options.platform.logger.error({ error }, 'a console search failed')
        socket.send(JSON.stringify({ error: rejection?.message ?? "Internal error; see the console's log" }))
        socket.close()
      })
    })
  }

  async #answer(socket: WebSocket, context: CallContext, text: string, signal: AbortSignal): Promise<void> {
    const { token, query, rest, sql } = opening.parse(JSON.parse(text))
    this.#gate.requireToken(context, token)
    const emit = (event: SearchEvent | SqlEvent) =>
      new Promise<void>((resolve, reject) => {
        socket.send(JSON.stringify(event), (error) => (error ? reject(error) : resolve()))
      })
    if (sql !== undefined) {
      await this.#gate.scanning(false, () => streamResults(context, sql, signal, emit))
      return socket.close()
    }
    if (query === undefined) return sendLiveEvents(socket, context)
    await this.#gate.scanning(Boolean(query.filter), async () => {
      const search = {
        client: context.client,
        query,
        selection: await Selection.open(query, context, signal),
        rest,
        signal,
        emit,
      }
      await (query.from === 'live' ? tail(search) : searchPage(search)).finally(() => search.selection.close())
    })
    socket.close()
  }
}

function sendLiveEvents(socket: WebSocket, { watch, client }: CallContext): void {
  const send = () => {
    const nowMs = client.clock.now()
    const event: LiveEvent = {
      atMs: watch.latest?.atMs,
      ageMs: watch.latest && nowMs - watch.latest.atMs,
      staleInMs: watch.overdueInMs,
      silent: watch.silentBrokers.map(({ id, sinceMs }) => ({ id, silentMs: nowMs - sinceMs })),
      failure: watch.failure?.message,
      gaps: watch.latest?.gaps ?? [],
    }
    if (socket.bufferedAmount === 0) socket.send(JSON.stringify(event))
  }
  socket.once('close', watch.listen(send))
  send()
}

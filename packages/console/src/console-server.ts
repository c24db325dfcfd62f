import cookie from '@fastify/cookie'
import { type FastifyInstance, HttpServer } from '@ottla/http-server'
import type { Endpoint, Timer } from '@ottla/platform'
import { History, HistoryFile } from '@ottla/platform/history'
import { Sessions } from './access/sessions.ts'
import { addSecurityHeaders } from './access/site.ts'
import type { ConsoleOptions } from './console-options.ts'
import { toHttpError } from './errors.ts'
import { addCallRoutes } from './routes/call-routes.ts'
import { addFileRoutes } from './routes/file-routes.ts'
import { Gate } from './routes/gate.ts'
import { addSignInRoutes } from './routes/sign-in-routes.ts'
import { Sockets } from './routes/sockets.ts'

export interface RunningConsole {
  readonly listener: Endpoint
  readonly isReadOnly: boolean
  /** Ends all sessions, and saves the history. */
  stop(): Promise<void>
}

const SAVE_EVERY_MS = 300_000

/**
 * Starts the console for one cluster. Rejects if the address is in use, or if the console's own login cannot reach a
 * broker.
 */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { platform, listener, tls, historyFile } = options
  const { clock, logger } = platform
  const sessions = new Sessions(options)
  const gate = new Gate(options, sessions)
  const sockets = new Sockets(gate)
  const history = new History(clock)
  const file = historyFile === undefined ? undefined : new HistoryFile(historyFile, platform)
  await file?.loadInto(history)
  await sessions.start(history)
  const routes = (server: FastifyInstance) => addRoutes(server, gate, sockets)
  const errors = { explain: toHttpError }
  const serving = { listeners: [listener], routes, errors, routesWebSockets: true, clock, logger, ...(tls && { tls }) }
  const server = await HttpServer.start(serving).catch(async (error: unknown) => {
    await sessions.stop()
    throw error
  })
  const save = async () => sessions.own && (await file?.save(history))
  const saveLater = (): Timer =>
    clock.setTimer(SAVE_EVERY_MS, () => {
      void save()
      timer = saveLater()
    })
  let timer = saveLater()
  return {
    listener: server.listeners[0]!,
    isReadOnly: gate.isReadOnly,
    async stop() {
      timer.cancel()
      sockets.stop()
      await Promise.all([server.stop(), sessions.stop(), save()])
    },
  }
}

function addRoutes(server: FastifyInstance, gate: Gate, sockets: Sockets): void {
  addSecurityHeaders(server, gate.options.files['index.html'] ?? '')
  void server.register(cookie)
  server.addHook('onRequest', async (request) => {
    // Check the matched route rather than the URL, which could be encoded in different ways.
    gate.checkSite(request.headers, request.routeOptions.url?.startsWith('/api/') ?? true)
  })
  addSignInRoutes(server, gate)
  addCallRoutes(server, gate)
  sockets.addRoute(server)
  addFileRoutes(server, gate)
}

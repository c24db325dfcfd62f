import cookie from '@fastify/cookie'
import { type FastifyInstance, HttpServer } from '@ottla/http-server'
import type { Endpoint } from '@ottla/platform'
import { UsageError } from '@ottla/record-io'
import { addSecurityHeaders } from './access/site.ts'
import type { ConsoleOptions } from './console-options.ts'
import { toHttpError } from './errors.ts'
import { addCallRoutes } from './routes/call-routes.ts'
import { addFileRoutes } from './routes/file-routes.ts'
import { addSignInRoutes } from './routes/sign-in-routes.ts'
import { ServedCluster } from './served-cluster.ts'

export interface RunningConsole {
  readonly listener: Endpoint
  /** Whether changes to the first cluster are rejected. */
  readonly isReadOnly: boolean
  /** Ends all sessions, and saves the history. */
  stop(): Promise<void>
}

/**
 * Starts the console. Rejects if the address is in use, or if the console's own login cannot reach a broker of the
 * first cluster.
 */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { platform, listener, tls } = options
  const { clock, logger } = platform
  const clusters = createClusters(options)
  const [first, ...others] = clusters
  const stopClusters = () => Promise.all(clusters.map((cluster) => cluster.stop()))
  const routes = (server: FastifyInstance) => addRoutes(server, clusters)
  const errors = { explain: toHttpError }
  const serving = { listeners: [listener], routes, errors, routesWebSockets: true, clock, logger, ...(tls && { tls }) }
  try {
    await first.start()
    for (const cluster of others) await cluster.startInBackground()
    const server = await HttpServer.start(serving)
    return {
      listener: server.listeners[0]!,
      isReadOnly: first.gate.isReadOnly,
      stop: async () => void (await Promise.all([stopClusters(), server.stop()])),
    }
  } catch (error) {
    await stopClusters()
    throw error
  }
}

/** The first cluster is served at the root, and each other one under `/clusters/NAME`. */
function createClusters(options: ConsoleOptions): [ServedCluster, ...ServedCluster[]] {
  const { listener, publicUrl, tls, sampleEveryMs, files, platform, clusterName = 'default' } = options
  const { otherClusters = [] } = options
  const names = [clusterName, ...otherClusters.map((other) => other.clusterName)]
  for (const [index, name] of names.entries()) {
    if (!/^[A-Za-z\d][\w-]{0,39}$/.test(name)) {
      throw new UsageError(`the cluster name '${name}' must be 1 to 40 letters, digits, '-' or '_'`)
    }
    if (names.indexOf(name) < index) throw new UsageError(`two clusters are named '${name}'`)
  }
  const isNamed = options.clusterName !== undefined || otherClusters.length > 0
  const links = isNamed ? names.map((name, index) => ({ name, basePath: index === 0 ? '' : `/clusters/${name}` })) : []
  const shared = { listener, publicUrl, tls, sampleEveryMs, files, platform }
  return [
    new ServedCluster({ ...options, clusterName: links[0]?.name }, '', links),
    ...otherClusters.map(
      (other, index) => new ServedCluster({ ...other, ...shared }, links[index + 1]!.basePath, links),
    ),
  ]
}

function addRoutes(server: FastifyInstance, clusters: readonly [ServedCluster, ...ServedCluster[]]): void {
  const [{ gate: site }] = clusters
  addSecurityHeaders(server, site.options.files['index.html'] ?? '')
  void server.register(cookie)
  server.addHook('onRequest', async (request) => {
    // Check the matched route rather than the URL, which could be encoded in different ways.
    const { url } = request.routeOptions
    site.checkSite(request.headers, url === undefined || /^(\/clusters\/[^/]+)?\/api\//.test(url))
  })
  for (const { gate, sockets } of clusters) {
    const addClusterRoutes = async (scope: FastifyInstance) => {
      addSignInRoutes(scope, gate)
      addCallRoutes(scope, gate)
      sockets.addRoute(scope)
      addFileRoutes(scope, gate)
    }
    void server.register(addClusterRoutes, { prefix: gate.basePath })
  }
}

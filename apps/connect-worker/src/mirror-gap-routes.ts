/** Connect's routes for gaps on a dedicated MirrorMaker node, so that `ottla gaps` works with it. */
import type { RunningFlow } from '@ottla/connect-mirror'
import { type FastifyInstance, HttpError } from '@ottla/http-server'
import { isLoopback } from '@ottla/platform'

/** All flows have the same connector names. An alias has no colon, and a shell would take `->` for a redirection. */
const prefixOf = ({ source, target }: RunningFlow) => `${source}:${target}:`

export function addGapRoutes(server: FastifyInstance, flows: readonly RunningFlow[]): void {
  // Connect's clients name JSON as the type of an empty body.
  server.removeAllContentTypeParsers()
  server.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, _body, done) => done(null))
  server.get('/gaps', async () => {
    const lists = flows.map(async (flow) =>
      (await flow.worker.herder.gaps()).map((gap) => ({ ...gap, connector: prefixOf(flow) + gap.connector })),
    )
    return { gaps: (await Promise.all(lists)).flat() }
  })
  server.post<{ Params: { name: string; id: string } }>(
    '/connectors/:name/gaps/:id/acknowledge',
    async ({ params: { name, id }, socket, headers }, reply) => {
      // The port has no login, and is usually open to a monitoring system. Browsers send an origin with every POST.
      if (!isLoopback(socket.remoteAddress?.replace(/^::ffff:/, '') ?? '') || headers.origin !== undefined)
        throw new HttpError(
          403,
          "run ottla gaps acknowledge on the node's own machine, with a loopback address in --url",
        )
      const flow = flows.find((one) => name.startsWith(prefixOf(one)))
      if (flow === undefined) throw new HttpError(404, `this node does not run the flow of ${name}`)
      await flow.worker.herder.acknowledgeGap(name.slice(prefixOf(flow).length), id)
      return reply.code(204).send()
    },
  )
}

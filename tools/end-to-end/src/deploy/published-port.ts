import { once } from 'node:events'
import { connect, createServer, type Server } from 'node:net'
import { pipeline } from 'node:stream'
import { hostOf } from '../cluster/network.ts'

/** Forwards a port of the sandbox's own namespace to a container, like `docker run --publish`. */
export async function publishPort(published: number, place: number, target: number): Promise<Server> {
  // A failure on either side closes both, which is all that a client of a container engine sees too.
  const server = createServer((client) =>
    pipeline(client, connect(target, hostOf(place)), client, () => client.destroy()),
  )
  await once(server.listen(published), 'listening')
  return server.unref()
}

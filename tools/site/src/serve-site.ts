import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { ToolError } from '@ottla/rig'
import sirv from 'sirv'

/** Serves the files that are in the directory at the time of the call, on the loopback interface only. */
export async function serveSite(directory: string, port: number, base = '/'): Promise<{ url: string; close(): void }> {
  const serve = sirv(directory, { etag: true })
  const server = createServer((request, response) => {
    if (!request.url?.startsWith(base)) return void response.writeHead(404).end()
    request.url = request.url.slice(base.length - 1)
    serve(request, response)
  }).listen(port, '127.0.0.1')
  await once(server, 'listening').catch((cause: Error) => {
    throw new ToolError(`Cannot serve the site: ${cause.message}. Choose another port with --port.`, { cause })
  })
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`,
    close: () => server.close().closeAllConnections(),
  }
}

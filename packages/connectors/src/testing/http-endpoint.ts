import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http'
import { createServer as createSecureServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'

export interface SeenRequest {
  readonly method: string
  readonly url: string
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

export interface Answer {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array
}

/** Starts a local test server on a free port. Returning `reset` closes the connection without a response. */
export async function httpEndpoint(
  answer: (request: SeenRequest) => Answer | 'reset' | Promise<Answer | 'reset'>,
  tls?: ServerOptions,
) {
  const requests: SeenRequest[] = []
  const listener: RequestListener = async (request, response) => {
    const { method = '', url = '', headers } = request
    const seen = { method, url, headers, body: await buffer(request) }
    requests.push(seen)
    const given = await answer(seen)
    if (given === 'reset') response.destroy()
    else response.writeHead(given.status ?? 200, given.headers).end(given.body)
  }
  const server = tls === undefined ? createServer(listener) : createSecureServer(tls, listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    close: async () => {
      server.close().closeAllConnections()
      await once(server, 'close')
    },
  }
}

import { once } from 'node:events'
import type { AddressInfo } from 'node:net'

/** Returns the status and the body of a page. */
export type TextPage = () => Promise<readonly [status: number, text: string]>

export interface TextServer {
  readonly port: number
  close(): void
}

const CONNECTIONS_MAX = 256
const IDLE_MS = 30_000

/** Serves a few plain text pages by path, for a library that cannot depend on a web framework. It does not keep the process alive. */
export async function startTextServer(
  host: string,
  port: number,
  pages: ReadonlyMap<string, TextPage>,
): Promise<TextServer> {
  const { createServer } = await import('node:http')
  const missing: TextPage = async () => [404, `Not found. The paths are ${[...pages.keys()].join(' and ')}.\n`]
  const server = createServer(async ({ url = '' }, response) => {
    const page = pages.get(url.split('?')[0]!) ?? missing
    const [status, text] = await page().catch((error: unknown) => [500, `${error}\n`] as const)
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(text)
  })
  server.maxConnections = CONNECTIONS_MAX
  server.setTimeout(IDLE_MS).on('connection', (socket) => socket.unref())
  await once(server.listen(port, host), 'listening')
  server.unref()
  return { port: (server.address() as AddressInfo).port, close: () => server.close().closeAllConnections() }
}

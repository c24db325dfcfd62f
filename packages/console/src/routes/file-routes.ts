import { gzipSync } from 'node:zlib'
import { type FastifyInstance, type FastifyReply, HttpError } from '@ottla/http-server'
import { type Call, HttpResponse, mountApi } from '@ottla/http-server/api'
import { asElement, firstView } from './first-view.ts'
import type { Gate } from './gate.ts'

const mediaTypes: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
}

const COMPRESSED_FROM = 1_500

/** Returns a text response, gzipped if it is large enough and the client accepts that. */
export function textResponse(reply: FastifyReply, type: string, text: string, compressed?: Buffer): HttpResponse {
  const takesGzip = /\bgzip\b/.test(reply.request.headers['accept-encoding'] ?? '')
  if (text.length < COMPRESSED_FROM || !takesGzip) return new HttpResponse(200, text, type)
  void reply.header('content-encoding', 'gzip')
  return new HttpResponse(200, compressed ?? gzipSync(text), type)
}

/** Serves the bundle from memory. Every other path gets the page, which shows the view that the path names. */
export function addFileRoutes(server: FastifyInstance, gate: Gate): void {
  const { 'index.html': page = '', ...assets } = gate.options.files
  const served = new Map(Object.entries(assets).map(([name, text]) => [name, { text, gzip: gzipSync(text) }]))
  const handle = async ({ params: { '*': path = '' }, request: { headers, url }, reply }: Call) => {
    // The path of a known cluster gets here only if it lacks the trailing slash.
    if (path.startsWith('clusters/')) {
      const link = gate.links.find(({ basePath }) => basePath === `/${path}`)
      if (link === undefined) throw new HttpError(404, 'This console has no such cluster')
      void reply.header('location', `${link.basePath}/`)
      return new HttpResponse(302)
    }
    if (!/^(assets|api)\//.test(path)) {
      const view = await firstView(gate, headers, url.slice(gate.basePath.length))
      return textResponse(reply, mediaTypes.html!, view === undefined ? page : page + asElement(view))
    }
    const file = served.get(path)
    if (file === undefined) throw new HttpError(404, 'There is no such file or call')
    // Assets can be cached forever, because their names contain a content hash.
    void reply.header('cache-control', 'public, max-age=31536000, immutable').header('vary', 'accept-encoding')
    return textResponse(reply, mediaTypes[path.split('.').at(-1)!]!, file.text, file.gzip)
  }
  mountApi(server, { routes: [{ method: 'GET', path: '/*', handle }], acceptsHead: true })
}

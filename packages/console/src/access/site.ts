import { createHash } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { fastifyCookie } from '@fastify/cookie'
import helmet from '@fastify/helmet'
import type { FastifyInstance } from '@ottla/http-server'

/**
 * Adds security headers to every response. The only inline code that the Content Security Policy allows is the script
 * and the styles of the bundled page.
 */
export function addSecurityHeaders(server: FastifyInstance, page: string): void {
  const sourcesOf = (element: string) => {
    const found = [...page.matchAll(new RegExp(`<${element}[^>]*>(.*?)</${element}>`, 'gs'))]
    const hashes = found.map(([, text]) => `'sha256-${createHash('sha256').update(text!).digest('base64')}'`)
    return ["'self'", ...hashes]
  }
  const directives = {
    defaultSrc: ["'none'"],
    scriptSrc: sourcesOf('script'),
    styleSrc: sourcesOf('style'),
    imgSrc: ["'self'"],
    connectSrc: ["'self'"],
    baseUri: ["'none'"],
    formAction: ["'self'"],
    frameAncestors: ["'none'"],
    requireTrustedTypesFor: ["'script'"],
  }
  void server.register(helmet, {
    contentSecurityPolicy: { useDefaults: false, directives },
    referrerPolicy: { policy: 'same-origin' },
    // HSTS would force HTTPS on every other port of the host as well.
    strictTransportSecurity: false,
    // The Content Security Policy already controls framing, and the page needs none of the other default headers.
    xFrameOptions: false,
    originAgentCluster: false,
    xDnsPrefetchControl: false,
    xDownloadOptions: false,
    xPermittedCrossDomainPolicies: false,
    xXssProtection: false,
  })
  server.addHook('onRequest', async (_request, reply) => void reply.header('cache-control', 'no-store'))
}

export function cookieOf({ cookie = '' }: IncomingHttpHeaders, name: string): string | undefined {
  return fastifyCookie.parse(cookie)[name]
}

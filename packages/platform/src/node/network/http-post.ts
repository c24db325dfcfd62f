import { type IncomingMessage, request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import type { ConnectionOptions } from 'node:tls'

/** The body and the options of a request that `postHttp` sends. */
export interface HttpPost {
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
  /** Limits only the time to connect, so a response may be silent for any time. */
  readonly connectTimeoutMs: number
  readonly tls?: ConnectionOptions | undefined
  readonly signal?: AbortSignal | undefined
}

/** Sends a POST over HTTP/1.1, and resolves when the response starts. The caller must read or destroy the response. */
export function postHttp(url: string, post: HttpPost): Promise<IncomingMessage> {
  const { headers, body, connectTimeoutMs, tls, signal } = post
  const send = url.startsWith('https:') ? requestHttps : requestHttp
  return new Promise((resolve, reject) => {
    const request = send(url, { ...tls, method: 'POST', headers, signal, timeout: connectTimeoutMs })
    request.on('timeout', () => {
      if (request.socket?.connecting) request.destroy(new Error(`no connection after ${connectTimeoutMs} ms`))
    })
    request.on('response', resolve).on('error', reject).end(body)
  })
}

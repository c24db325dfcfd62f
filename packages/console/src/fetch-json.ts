import { HttpError } from '@ottla/http-server'
import { maskUrlPasswords } from '@ottla/platform'

const RESPONSE_BYTES_MAX = 16 * 1024 * 1024
const TIMEOUT_MS = 15_000

/**
 * Fetches JSON from a configured service, without following redirects. Throws an `HttpError` that names the service.
 */
export async function fetchJson<T>(service: string, url: string, request: RequestInit = {}): Promise<T> {
  let [status, body]: [number, unknown] = [0, undefined]
  try {
    const response = await fetch(url, { ...request, redirect: 'error', signal: AbortSignal.timeout(TIMEOUT_MS) })
    status = response.status
    const text = await textOf(response)
    body = text !== '' && /json/.test(response.headers.get('content-type') ?? '') ? JSON.parse(text) : undefined
  } catch (error) {
    const { message } = ((error as Error).cause ?? error) as Error
    throw new HttpError(502, `${service} did not answer: ${maskUrlPasswords(message)}`, { cause: error })
  }
  if (status < 300) return body as T
  const said = Object(body) as Record<string, unknown>
  const reason = String(said.message ?? said.error_description ?? said.error ?? `status ${status}`)
  // Map 401 to 403, because the page treats a 401 as the end of its session.
  throw new HttpError(status === 401 ? 403 : status < 500 ? status : 502, `${service} rejected the request: ${reason}`)
}

async function textOf({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of body ?? []) {
    size += chunk.length
    if (size > RESPONSE_BYTES_MAX) throw new Error(`the response has more than ${RESPONSE_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

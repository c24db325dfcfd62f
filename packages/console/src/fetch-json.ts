import { HttpError } from '@ottla/http-server'
import { maskUrlPasswords } from '@ottla/platform'
import { fetchService } from '@ottla/platform/internal/fetch-service'

const RESPONSE_BYTES_MAX = 16 * 1024 * 1024
const TIMEOUT_MS = 15_000

/**
 * Fetches JSON from a configured service, without following redirects. Throws an `HttpError` that names the service.
 */
export async function fetchJson<T>(service: string, url: string, request: RequestInit = {}): Promise<T> {
  let [status, body]: [number, unknown] = [0, undefined]
  try {
    const response = await fetchService(url, request, { timeoutMs: TIMEOUT_MS, bytesMax: RESPONSE_BYTES_MAX })
    status = response.status
    body = response.body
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

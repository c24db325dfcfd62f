import { fileURLToPath } from 'node:url'
import type { Clock, Disk } from '@ottla/platform'
import { maskUrlPasswords } from '@ottla/platform'
import { type Fetch, textOf } from '../sasl/token-endpoint.ts'

const TIMEOUT_MS = 10_000

/** Reads a JSON Web Key Set from a `file:`, `http:` or `https:` URL. */
export async function readKeySet(
  url: string,
  { clock, disk, fetch }: { readonly clock: Clock; readonly disk: Pick<Disk, 'readFile'>; readonly fetch: Fetch },
): Promise<string> {
  if (/^file:/i.test(url)) return new TextDecoder().decode(await disk.readFile(fileURLToPath(url)))
  const attempt = new AbortController()
  const timer = clock.setTimer(TIMEOUT_MS, () => attempt.abort(new Error(`no response within ${TIMEOUT_MS} ms`)))
  try {
    // A redirect would lead to a URL that the operator has not allowed.
    const response = await fetch(url, { redirect: 'error', signal: attempt.signal })
    const text = await textOf(response)
    if (!response.ok) throw new Error(`${maskUrlPasswords(url)} responded with status ${response.status}`)
    return text
  } finally {
    timer.cancel()
  }
}

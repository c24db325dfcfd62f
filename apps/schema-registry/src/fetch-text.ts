/** Larger responses are rejected, because the registry keeps fetched documents in memory. */
const SIZE_MAX = 1024 * 1024
const TIMEOUT_MS = 5000

/** Fetches a trusted URL as text. Redirects are rejected, since they could lead to an untrusted host. */
export async function fetchText(address: string): Promise<string> {
  const response = await fetch(address, { redirect: 'error', signal: AbortSignal.timeout(TIMEOUT_MS) })
  if (!response.ok) throw new Error(`the host responded with status ${response.status}`)
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of response.body ?? []) {
    size += chunk.length
    if (size > SIZE_MAX) throw new Error(`the response has more than ${SIZE_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}

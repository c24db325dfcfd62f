/**
 * Sends a request to a configured service, without following redirects. The body of the result is undefined unless it is JSON.
 * It rejects only if there is no usable response.
 */
export async function fetchService(
  url: string,
  request: RequestInit,
  { timeoutMs, bytesMax = 64 * 1024 * 1024 }: { readonly timeoutMs: number; readonly bytesMax?: number },
): Promise<{ readonly status: number; readonly body: unknown }> {
  const response = await fetch(url, { ...request, redirect: 'error', signal: AbortSignal.timeout(timeoutMs) })
  const chunks: Uint8Array[] = []
  let sizeBytes = 0
  for await (const chunk of response.body ?? []) {
    sizeBytes += chunk.length
    if (sizeBytes > bytesMax) throw new Error(`the response has more than ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  const isJson = sizeBytes > 0 && response.headers.get('content-type')?.includes('json')
  return { status: response.status, body: isJson ? JSON.parse(Buffer.concat(chunks).toString()) : undefined }
}

export function jsonRequest(method: string, authorization: string | undefined, body: object | undefined): RequestInit {
  const headers = { ...(authorization && { authorization }), ...(body && { 'content-type': 'application/json' }) }
  return { method, headers, body: body ? JSON.stringify(body) : null }
}

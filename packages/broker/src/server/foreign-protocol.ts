/**
 * Recognizes TLS, HTTP or SSH from the first bytes of a connection. Read as a Kafka frame length, those four bytes
 * would exceed 360 MB, which no first request does.
 */
export function foreignProtocolOf(firstBytes: Uint8Array): string | undefined {
  if (firstBytes.length < 4) return undefined
  const [first, second, third] = firstBytes
  // A TLS record header: type 22 (handshake) and version 3.x, followed by a ClientHello.
  if (first === 0x16 && second === 0x03 && third! <= 0x04) return 'a TLS handshake'
  const start = Buffer.from(firstBytes.subarray(0, 4)).toString('latin1')
  if (httpMethods.has(start)) return 'an HTTP request'
  if (start === 'SSH-') return 'an SSH handshake'
  return undefined
}

const httpMethods = new Set(['GET ', 'POST', 'PUT ', 'HEAD', 'DELE', 'OPTI', 'PATC', 'CONN', 'TRAC', 'PRI '])

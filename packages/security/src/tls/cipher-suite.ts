/**
 * Converts a Java cipher suite name to OpenSSL's. TLS 1.3 names are the same; for older suites,
 * TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 becomes ECDHE-RSA-AES128-GCM-SHA256.
 */
export function opensslCipher(name: string): string {
  const match = /^TLS_(\w+)_WITH_(\w+)$/.exec(name)
  if (match === null) return name
  const [, keys = '', cipher = ''] = match
  const short = cipher
    .replace(/^AES_(\d+)_CBC_/, 'AES$1_')
    .replace(/^AES_(\d+)/, 'AES$1')
    .replace(/^CHACHA20_POLY1305_SHA256$/, 'CHACHA20_POLY1305')
  return `${keys === 'RSA' ? '' : `${keys}-`}${short}`.replaceAll('_', '-')
}

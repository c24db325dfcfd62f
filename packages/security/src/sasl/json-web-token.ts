/** Returns a token's claims without verifying them, or `undefined` if it is not a JSON Web Token. */
export function claimsOf(token: string): Readonly<Record<string, unknown>> | undefined {
  const parts = token.split('.')
  return parts.length === 3 ? objectIn(parts[1]!) : undefined
}

/** The JSON object in one part of a JWT. */
export function objectIn(part: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, 'base64url').toString())
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

/** Creates an unsigned JWT, for development with brokers that accept one. */
export function unsecuredToken(claims: Readonly<Record<string, unknown>>): string {
  const encoded = [{ alg: 'none' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
  return `${encoded.join('.')}.`
}

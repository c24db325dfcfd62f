import type { Clock } from '@ottla/platform'
import { objectIn } from '../sasl/json-web-token.ts'
import { InvalidTokenError } from '../sasl/token-verifier.ts'
import { SecurityConfigError } from '../security-config-error.ts'
import { type BearerVerifier, MissingScopeError } from './oauth-bearer-acceptor.ts'

/**
 * Returns a verifier that accepts unsigned tokens. Use it only for development, because a client can claim to be any
 * user. `options` are the JAAS options of Kafka's OAUTHBEARER login module.
 */
export function unsecuredVerifier(options: ReadonlyMap<string, string>, clock: Clock): BearerVerifier {
  const userClaim = options.get('unsecuredValidatorPrincipalClaimName') || 'sub'
  const scopeClaim = options.get('unsecuredValidatorScopeClaimName') || 'scope'
  const required = scopesIn(options.get('unsecuredValidatorRequiredScope'))
  const skewMs = Number(options.get('unsecuredValidatorAllowableClockSkewMs') ?? 0)
  if (!(skewMs >= 0)) throw new SecurityConfigError('unsecuredValidatorAllowableClockSkewMs must be 0 or more')

  return ({ value }) => {
    const { exp, iat, [userClaim]: user, [scopeClaim]: scope } = unsignedClaimsOf(value)
    const now = clock.now()
    if (typeof user !== 'string' || user.trim() === '') throw new InvalidTokenError(`it has no claim ${userClaim}`)
    if (typeof exp !== 'number' || exp * 1000 + skewMs <= now) throw new InvalidTokenError('it has expired')
    if (iat !== undefined && !(typeof iat === 'number' && Math.floor(iat * 1000) - skewMs <= now)) {
      throw new InvalidTokenError('it was issued in the future')
    }
    const scopes = scopesIn(scope)
    if (!required.every((name) => scopes.includes(name))) throw new MissingScopeError(required)
    return { user, expiresAtMs: exp * 1000 }
  }
}

function unsignedClaimsOf(token: string): Readonly<Record<string, unknown>> {
  const [head = '', body = '', signature, more] = token.split('.', 4)
  const claims = objectIn(body)
  if (objectIn(head)?.alg !== 'none' || claims === undefined || signature !== '' || more !== undefined) {
    throw new InvalidTokenError('it is not an unsigned JWT')
  }
  return claims
}

function scopesIn(claim: unknown): string[] {
  if (typeof claim === 'string') return claim.split(' ').filter((name) => name !== '')
  return Array.isArray(claim) ? claim.filter((name) => typeof name === 'string') : []
}

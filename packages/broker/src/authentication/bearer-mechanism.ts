import { type BrokerSettings, UNSECURED_VALIDATOR } from '@ottla/broker-config'
import { backoffAfter } from '@ottla/platform'
import { SecurityConfigError, TokenVerifier } from '@ottla/security'
import { OAuthBearerAcceptor, readKeySet, unsecuredVerifier } from '@ottla/security/server'
import type { Acceptors, MechanismSetup } from './mechanism-setup.ts'

const KEY_SET_URL = 'sasl.oauthbearer.jwks.endpoint.url'
const ALLOWED_URLS = 'org.apache.kafka.sasl.oauthbearer.allowed.urls'

/**
 * Sets up OAUTHBEARER. Unlike Kafka, Ottla accepts unsigned tokens only if the operator names the unsecured validator.
 */
export function bearerMechanism(setup: MechanismSetup): Acceptors {
  const { listener, settings, options, platform } = setup
  const { verifyToken } = setup.hooks
  if (verifyToken !== undefined) {
    return { accept: () => new OAuthBearerAcceptor((token) => verifyToken(token, listener.name)) }
  }
  if (settings.saslServerCallbackHandlerClass === UNSECURED_VALIDATOR) {
    platform.logger.warn({ listener: listener.name }, 'OAUTHBEARER accepts unsigned tokens: a client can be any user')
    const verify = unsecuredVerifier(options, platform.clock)
    return { accept: () => new OAuthBearerAcceptor(verify) }
  }
  const url = settings.saslOauthbearerJwksEndpointUrl
  if (url === undefined) {
    const unsecured = `${listener.prefixOf('OAUTHBEARER')}sasl.server.callback.handler.class=${UNSECURED_VALIDATOR}`
    throw new SecurityConfigError(
      `OAUTHBEARER needs ${KEY_SET_URL}. To accept unsigned tokens in development, set ${unsecured}`,
    )
  }
  requireAllowedUrl({ setting: KEY_SET_URL, url }, settings)
  return signedTokens(url, setup)
}

/**
 * Throws unless the URL is on the allow list. Without a list, only HTTPS URLs are allowed. The URL settings are
 * read-only, so no request can change them.
 */
export function requireAllowedUrl({ setting, url }: { setting: string; url: string }, settings: BrokerSettings): void {
  if (!/^(https?|file):/i.test(url) || !URL.canParse(url)) {
    throw new SecurityConfigError(`${setting}=${url}: expected an https:, http: or file: URL`)
  }
  const allowed = settings.orgApacheKafkaSaslOauthbearerAllowedUrls
  if (allowed === undefined ? /^https:/i.test(url) : allowed.includes(url)) return
  throw new SecurityConfigError(`${setting}=${url} is not allowed: add it to ${ALLOWED_URLS}`)
}

function signedTokens(url: string, { listener, settings, platform }: MechanismSetup): Acceptors {
  const { clock, disk, logger } = platform
  const issuer = settings.saslOauthbearerExpectedIssuer
  const audiences = settings.saslOauthbearerExpectedAudience
  const isAnyAudience = audiences.length === 0 && settings.saslOauthbearerAllowUnverifiedAudience
  // Kafka does not start in these two cases, but configurations that started on earlier releases must still start.
  if (audiences.length === 0 && !isAnyAudience) {
    logger.warn(
      { listener: listener.name },
      'sasl.oauthbearer.expected.audience is not set: only tokens without an audience are accepted. Set it, or set sasl.oauthbearer.allow.unverified.audience=true',
    )
  }
  if (issuer === undefined && !settings.saslOauthbearerAllowUnverifiedIssuer) {
    logger.warn(
      { listener: listener.name },
      'sasl.oauthbearer.expected.issuer is not set: the issuer is not checked. Set it, or set sasl.oauthbearer.allow.unverified.issuer=true',
    )
  }
  const verifier = new TokenVerifier({
    keySet: () => readKeySet(url, { clock, disk, fetch }),
    issuer,
    audiences: isAnyAudience ? 'any' : audiences,
    userClaim: settings.saslOauthbearerSubClaimName,
    skewMs: settings.saslOauthbearerClockSkewSeconds * 1000,
    clock,
  })
  let dueMs = 0
  let failureCount = 0
  const backoff = {
    backoffMs: settings.saslOauthbearerJwksEndpointRetryBackoffMs,
    backoffMaxMs: settings.saslOauthbearerJwksEndpointRetryBackoffMaxMs,
  }
  const refresh = async () => {
    dueMs = Number.POSITIVE_INFINITY
    try {
      await verifier.refresh()
      dueMs = clock.monotonicMs() + settings.saslOauthbearerJwksEndpointRefreshMs
      failureCount = 0
    } catch (error) {
      logger.warn({ listener: listener.name, url, error }, 'cannot load the keys of the identity provider')
      dueMs = clock.monotonicMs() + backoffAfter(++failureCount, backoff)
    }
  }
  return {
    accept: () => new OAuthBearerAcceptor(({ value }) => verifier.verify(value)),
    maintain() {
      if (clock.monotonicMs() >= dueMs) void refresh()
    },
  }
}

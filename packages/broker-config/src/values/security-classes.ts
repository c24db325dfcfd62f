import type { Refusal } from '@ottla/platform/config'
import { isNamed } from '../limits.ts'

const SECURITY_PACKAGE = 'org.apache.kafka.common.security.'
const UNSECURED = 'oauthbearer.internals.unsecured.OAuthBearerUnsecured'

export const UNSECURED_VALIDATOR = `${SECURITY_PACKAGE}${UNSECURED}ValidatorCallbackHandler`

/**
 * The Java class names accepted in security settings. Kafka's own classes select Ottla's equivalents. Any other class
 * prevents startup, because ignoring it could admit clients that it would reject.
 */
export const securityClasses = {
  principalBuilder: only(['authenticator.DefaultKafkaPrincipalBuilder'], 'buildPrincipal'),
  serverCallback: only(
    [
      'authenticator.SaslServerCallbackHandler',
      'plain.internals.PlainServerCallbackHandler',
      'scram.internals.ScramServerCallbackHandler',
      'oauthbearer.OAuthBearerValidatorCallbackHandler',
      'oauthbearer.secured.OAuthBearerValidatorCallbackHandler',
      `${UNSECURED}ValidatorCallbackHandler`,
    ],
    'verifyPassword or verifyToken',
  ),
  clientCallback: only([
    'authenticator.SaslClientCallbackHandler',
    'kerberos.KerberosClientCallbackHandler',
    'oauthbearer.internals.OAuthBearerSaslClientCallbackHandler',
  ]),
  login: only([
    'authenticator.DefaultLogin',
    'kerberos.KerberosLogin',
    'oauthbearer.internals.OAuthBearerRefreshingLogin',
  ]),
  loginCallback: only([
    'authenticator.AbstractLogin$DefaultLoginCallbackHandler',
    'oauthbearer.OAuthBearerLoginCallbackHandler',
    'oauthbearer.secured.OAuthBearerLoginCallbackHandler',
    `${UNSECURED}LoginCallbackHandler`,
  ]),
  jwtValidator: only(['oauthbearer.DefaultJwtValidator', 'oauthbearer.BrokerJwtValidator'], 'verifyToken'),
  sslEngineFactory: only(['ssl.DefaultSslEngineFactory']),
}

function only(classes: readonly string[], hook?: string): Refusal {
  return {
    when: (text) => isNamed(text) && !classes.some((name) => text === SECURITY_PACKAGE + name),
    because: `Ottla loads no Java classes${hook === undefined ? '' : `; a program can pass ${hook} to Broker.start`}`,
  }
}

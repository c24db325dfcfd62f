import { choice, flag, list, optionalText, optionalWhole, secretText, whole } from './setting.ts'

/** The TLS and SASL settings. Names and defaults are Kafka's. Key stores may be PEM, PKCS #12 or JKS. */
export const securitySettings = {
  'security.protocol': choice(
    ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
    'PLAINTEXT',
    'Whether to encrypt connections (SSL), authenticate (SASL), or both.',
  ),
  'sasl.mechanism': optionalText(
    'The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM.',
  ),
  'sasl.jaas.config': secretText('The credentials in JAAS syntax: `CLASS required username="..." password="...";`.'),
  'sasl.login.callback.handler.class': optionalText(
    "Amazon's `IAMOAuthBearerLoginCallbackHandler` selects IAM authentication for MSK. No Java class is loaded.",
  ),
  'sasl.client.callback.handler.class': optionalText('The same as `sasl.login.callback.handler.class`.'),
  'sasl.kerberos.service.name': optionalText('The Kerberos service name of the brokers, often `kafka`.'),
  'sasl.oauthbearer.token.endpoint.url': optionalText(
    'The token endpoint of the identity provider, or a file that contains the token (`file:///...`).',
  ),
  'sasl.oauthbearer.jwt.retriever.class': optionalText(
    'How to obtain tokens: `ClientCredentialsJwtRetriever`, `JwtBearerJwtRetriever` (with an assertion) or `FileJwtRetriever`.',
  ),
  'sasl.oauthbearer.client.credentials.client.id': optionalText('The OAuth client id for token requests.'),
  'sasl.oauthbearer.client.credentials.client.secret': secretText('The OAuth client secret for token requests.'),
  'sasl.oauthbearer.assertion.private.key.file': optionalText(
    'The PEM file with the private key that signs assertions.',
  ),
  'sasl.oauthbearer.assertion.private.key.passphrase': secretText(
    'The passphrase of the private key that signs assertions.',
  ),
  'sasl.oauthbearer.assertion.algorithm': {
    ...choice(['RS256', 'ES256'], 'RS256', 'The signature algorithm of assertions.'),
    read: (input: unknown) => (['RS256', 'ES256'] as const).find((one) => one === String(input).toUpperCase()),
  },
  'sasl.oauthbearer.assertion.claim.iss': optionalText('The issuer claim of assertions.'),
  'sasl.oauthbearer.assertion.claim.sub': optionalText('The subject claim of assertions.'),
  'sasl.oauthbearer.assertion.claim.aud': optionalText(
    'The audience claim of assertions, which names the identity provider.',
  ),
  'sasl.oauthbearer.assertion.claim.exp.seconds': whole(300, { min: 0, max: 86_400 }, 'The lifetime of an assertion.'),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': whole(
    60,
    { min: 0, max: 3_600 },
    'How far to backdate the start of an assertion, to allow for clock skew.',
  ),
  'sasl.oauthbearer.assertion.claim.jti.include': flag(false, 'Add a unique id to each assertion.'),
  'sasl.oauthbearer.assertion.template.file': optionalText(
    'A JSON file with additional assertion fields: `{ "header": {...}, "payload": {...} }`.',
  ),
  'sasl.oauthbearer.assertion.file': optionalText('A file with an assertion that is already signed.'),
  'sasl.oauthbearer.scope': optionalText('The scope to request for tokens.'),
  'sasl.oauthbearer.header.urlencode': flag(false, 'URL-encode the client id and secret, as RFC 6749 requires.'),
  'sasl.login.read.timeout.ms': optionalWhole({ min: 1 }, 'How long to wait for a token; 10 seconds if not set.'),
  'ssl.truststore.location': optionalText('The file with the certificates of the trusted certificate authorities.'),
  'ssl.truststore.password': secretText('The password of a JKS or PKCS #12 trust store.'),
  'ssl.truststore.certificates': optionalText(
    'The trusted certificates in PEM. Without these or a trust store, the well-known public authorities are trusted.',
  ),
  'ssl.keystore.location': optionalText('The file with the client certificate and its private key.'),
  'ssl.keystore.password': secretText('The password of a JKS or PKCS #12 key store.'),
  'ssl.keystore.certificate.chain': optionalText('The client certificate chain in PEM.'),
  'ssl.keystore.key': secretText('The private key of the client certificate in PEM.'),
  'ssl.key.password': secretText('The password of the private key.'),
  'ssl.endpoint.identification.algorithm': {
    ...choice(['https', ''], 'https', 'Verify that the certificate of a broker matches its host name.'),
    expected: 'https, or an empty string to skip host name verification',
  },
  'ssl.enabled.protocols': list(['TLSv1.2', 'TLSv1.3'], 'The TLS versions to allow.'),
  'ssl.cipher.suites': list([], 'The cipher suites to allow, by their Java or OpenSSL names.'),
} as const

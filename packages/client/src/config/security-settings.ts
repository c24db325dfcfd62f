import { choice, flag, list, optionalText, optionalWhole, secretText, whole } from './setting.ts'

/** How clients and brokers know each other. Names and defaults are Kafka's; stores of keys are in PEM, PKCS #12 or JKS. */
export const securitySettings = {
  'security.protocol': choice(
    ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
    'PLAINTEXT',
    'Encrypt connections (SSL), log in (SASL), or both.',
  ),
  'sasl.mechanism': optionalText(
    'Log in this way: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM.',
  ),
  'sasl.jaas.config': secretText(
    'Log in as this user, written as for Java: `CLASS required username="..." password="...";`.',
  ),
  'sasl.login.callback.handler.class': optionalText(
    "Amazon's `IAMOAuthBearerLoginCallbackHandler` selects IAM authentication for MSK. No Java class is loaded.",
  ),
  'sasl.client.callback.handler.class': optionalText('The same as `sasl.login.callback.handler.class`.'),
  'sasl.kerberos.service.name': optionalText('Take brokers for this service of Kerberos, often `kafka`.'),
  'sasl.oauthbearer.token.endpoint.url': optionalText(
    'Get tokens from this identity provider, or out of a file (`file:///...`).',
  ),
  'sasl.oauthbearer.jwt.retriever.class': optionalText(
    'Get tokens in this way: `ClientCredentialsJwtRetriever`, `JwtBearerJwtRetriever` by an assertion, or `FileJwtRetriever`.',
  ),
  'sasl.oauthbearer.client.credentials.client.id': optionalText('Get tokens as this client of the provider.'),
  'sasl.oauthbearer.client.credentials.client.secret': secretText('Get tokens with this secret.'),
  'sasl.oauthbearer.assertion.private.key.file': optionalText('Sign assertions with the key in this file, in PEM.'),
  'sasl.oauthbearer.assertion.private.key.passphrase': secretText('Open that key with this password.'),
  'sasl.oauthbearer.assertion.algorithm': {
    ...choice(['RS256', 'ES256'], 'RS256', 'Sign them in this way.'),
    read: (input: unknown) => (['RS256', 'ES256'] as const).find((one) => one === String(input).toUpperCase()),
  },
  'sasl.oauthbearer.assertion.claim.iss': optionalText('Say in them who issues them.'),
  'sasl.oauthbearer.assertion.claim.sub': optionalText('Say in them who logs in.'),
  'sasl.oauthbearer.assertion.claim.aud': optionalText('Say in them who they are for: the identity provider.'),
  'sasl.oauthbearer.assertion.claim.exp.seconds': whole(300, { min: 0, max: 86_400 }, 'Have them end after so long.'),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': whole(
    60,
    { min: 0, max: 3_600 },
    'Have them begin so long before now, for clocks that differ.',
  ),
  'sasl.oauthbearer.assertion.claim.jti.include': flag(false, 'Give each an id of its own.'),
  'sasl.oauthbearer.assertion.template.file': optionalText(
    'Take further fields from this file: `{ "header": {...}, "payload": {...} }`.',
  ),
  'sasl.oauthbearer.assertion.file': optionalText('Send the assertion in this file, which another program signs.'),
  'sasl.oauthbearer.scope': optionalText('Ask for tokens of this scope.'),
  'sasl.oauthbearer.header.urlencode': flag(false, 'Encode id and secret as RFC 6749 has it.'),
  'sasl.login.read.timeout.ms': optionalWhole({ min: 1 }, 'Wait so long for a token; 10 s where it is left out.'),
  'ssl.truststore.location': optionalText('Trust brokers whose authority has a certificate in this file.'),
  'ssl.truststore.password': secretText('Open that file with this password, where it is a keystore of Java.'),
  'ssl.truststore.certificates': optionalText('The same as a text; without both, the well-known authorities count.'),
  'ssl.keystore.location': optionalText('Show brokers the certificate in this file, which has its private key too.'),
  'ssl.keystore.password': secretText('Open that file with this password, where it is a keystore of Java.'),
  'ssl.keystore.certificate.chain': optionalText('The certificate as a text.'),
  'ssl.keystore.key': secretText('The private key of that certificate as a text.'),
  'ssl.key.password': secretText('Open the private key with this password.'),
  'ssl.endpoint.identification.algorithm': {
    ...choice(['https', ''], 'https', 'Trust a broker only where its certificate is made out to the host.'),
    expected: 'https, or nothing, which trusts it for any host',
  },
  'ssl.enabled.protocols': list(['TLSv1.2', 'TLSv1.3'], 'Speak these versions of TLS.'),
  'ssl.cipher.suites': list([], 'Use these ciphers only, by the names of Java or of OpenSSL.'),
} as const

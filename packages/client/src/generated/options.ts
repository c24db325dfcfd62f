// generated, do not edit: `pnpm --filter @ottla/client generate` writes it
import type { OptionsOf } from '../config/parse-settings.ts'
import type { clientSettings } from '../config/client-settings.ts'
import type { securitySettings } from '../config/security-settings.ts'
import type { producerSettings } from '../config/producer-settings.ts'
import type { consumerSettings } from '../consumer/consumer-settings.ts'
import type { shareConsumerSettings } from '../share/share-settings.ts'

type PlainClientSettingOptions = OptionsOf<typeof clientSettings & typeof securitySettings>

export type ClientSettingOptions = {
  /** The name of the client in broker logs and quotas. Default: `ottla`. */
  readonly clientId?: PlainClientSettingOptions['clientId']
  /** The name of the client in broker logs and quotas. @deprecated In code, prefer `clientId`. Kafka's name stays supported. */
  readonly 'client.id'?: PlainClientSettingOptions['client.id']
  /** How long to wait for the response to a request. In milliseconds. Default: `30000`. */
  readonly requestTimeoutMs?: PlainClientSettingOptions['requestTimeoutMs']
  /** How long to wait for the response to a request. @deprecated In code, prefer `requestTimeoutMs`. Kafka's name stays supported. */
  readonly 'request.timeout.ms'?: PlainClientSettingOptions['request.timeout.ms']
  /** The backoff after a first failure. It doubles with each further failure. In milliseconds. Default: `100`. */
  readonly retryBackoffMs?: PlainClientSettingOptions['retryBackoffMs']
  /** The backoff after a first failure. It doubles with each further failure. @deprecated In code, prefer `retryBackoffMs`. Kafka's name stays supported. */
  readonly 'retry.backoff.ms'?: PlainClientSettingOptions['retry.backoff.ms']
  /** The maximum backoff between two attempts. In milliseconds. Default: `1000`. */
  readonly retryBackoffMaxMs?: PlainClientSettingOptions['retryBackoffMaxMs']
  /** The maximum backoff between two attempts. @deprecated In code, prefer `retryBackoffMaxMs`. Kafka's name stays supported. */
  readonly 'retry.backoff.max.ms'?: PlainClientSettingOptions['retry.backoff.max.ms']
  /** The backoff before reconnecting to a broker. It doubles with each failure. In milliseconds. Default: `50`. */
  readonly reconnectBackoffMs?: PlainClientSettingOptions['reconnectBackoffMs']
  /** The backoff before reconnecting to a broker. It doubles with each failure. @deprecated In code, prefer `reconnectBackoffMs`. Kafka's name stays supported. */
  readonly 'reconnect.backoff.ms'?: PlainClientSettingOptions['reconnect.backoff.ms']
  /** The maximum backoff before reconnecting. In milliseconds. Default: `1000`. */
  readonly reconnectBackoffMaxMs?: PlainClientSettingOptions['reconnectBackoffMaxMs']
  /** The maximum backoff before reconnecting. @deprecated In code, prefer `reconnectBackoffMaxMs`. Kafka's name stays supported. */
  readonly 'reconnect.backoff.max.ms'?: PlainClientSettingOptions['reconnect.backoff.max.ms']
  /** How long to wait for a connection to be established. In milliseconds. Default: `10000`. */
  readonly socketConnectionSetupTimeoutMs?: PlainClientSettingOptions['socketConnectionSetupTimeoutMs']
  /** How long to wait for a connection to be established. @deprecated In code, prefer `socketConnectionSetupTimeoutMs`. Kafka's name stays supported. */
  readonly 'socket.connection.setup.timeout.ms'?: PlainClientSettingOptions['socket.connection.setup.timeout.ms']
  /** Close a connection that has been idle for this long; -1 keeps it open. In milliseconds. Default: `540000`. */
  readonly connectionsMaxIdleMs?: PlainClientSettingOptions['connectionsMaxIdleMs']
  /** Close a connection that has been idle for this long; -1 keeps it open. @deprecated In code, prefer `connectionsMaxIdleMs`. Kafka's name stays supported. */
  readonly 'connections.max.idle.ms'?: PlainClientSettingOptions['connections.max.idle.ms']
  /** Refresh the metadata of topics in use at least this often. In milliseconds. Default: `300000`. */
  readonly metadataMaxAgeMs?: PlainClientSettingOptions['metadataMaxAgeMs']
  /** Refresh the metadata of topics in use at least this often. @deprecated In code, prefer `metadataMaxAgeMs`. Kafka's name stays supported. */
  readonly 'metadata.max.age.ms'?: PlainClientSettingOptions['metadata.max.age.ms']
  /** Whether to return to the bootstrap servers when no known broker can be reached. Default: `rebootstrap`. */
  readonly metadataRecoveryStrategy?: PlainClientSettingOptions['metadataRecoveryStrategy']
  /** Whether to return to the bootstrap servers when no known broker can be reached. @deprecated In code, prefer `metadataRecoveryStrategy`. Kafka's name stays supported. */
  readonly 'metadata.recovery.strategy'?: PlainClientSettingOptions['metadata.recovery.strategy']
  /** Also return to the bootstrap servers if the known brokers have supplied no metadata for this long. In milliseconds. Default: `300000`. */
  readonly metadataRecoveryRebootstrapTriggerMs?: PlainClientSettingOptions['metadataRecoveryRebootstrapTriggerMs']
  /** Also return to the bootstrap servers if the known brokers have supplied no metadata for this long. @deprecated In code, prefer `metadataRecoveryRebootstrapTriggerMs`. Kafka's name stays supported. */
  readonly 'metadata.recovery.rebootstrap.trigger.ms'?: PlainClientSettingOptions['metadata.recovery.rebootstrap.trigger.ms']
  /** Return to the bootstrap servers if the address of a broker leads to another node or cluster. Brokers detect this from Kafka 4.4 on, except on SASL listeners. Default: `true`. */
  readonly metadataClusterCheckEnable?: PlainClientSettingOptions['metadataClusterCheckEnable']
  /** Return to the bootstrap servers if the address of a broker leads to another node or cluster. Brokers detect this from Kafka 4.4 on, except on SASL listeners. @deprecated In code, prefer `metadataClusterCheckEnable`. Kafka's name stays supported. */
  readonly 'metadata.cluster.check.enable'?: PlainClientSettingOptions['metadata.cluster.check.enable']
  /** Push client metrics to brokers that request them. Default: `true`. */
  readonly enableMetricsPush?: PlainClientSettingOptions['enableMetricsPush']
  /** Push client metrics to brokers that request them. @deprecated In code, prefer `enableMetricsPush`. Kafka's name stays supported. */
  readonly 'enable.metrics.push'?: PlainClientSettingOptions['enable.metrics.push']
  /** Whether to encrypt connections (SSL), authenticate (SASL), or both. Default: `PLAINTEXT`. */
  readonly securityProtocol?: PlainClientSettingOptions['securityProtocol']
  /** Whether to encrypt connections (SSL), authenticate (SASL), or both. @deprecated In code, prefer `securityProtocol`. Kafka's name stays supported. */
  readonly 'security.protocol'?: PlainClientSettingOptions['security.protocol']
  /** The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM. */
  readonly saslMechanism?: PlainClientSettingOptions['saslMechanism']
  /** The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM. @deprecated In code, prefer `saslMechanism`. Kafka's name stays supported. */
  readonly 'sasl.mechanism'?: PlainClientSettingOptions['sasl.mechanism']
  /** The credentials in JAAS syntax: `CLASS required username="..." password="...";`. */
  readonly saslJaasConfig?: PlainClientSettingOptions['saslJaasConfig']
  /** The credentials in JAAS syntax: `CLASS required username="..." password="...";`. @deprecated In code, prefer `saslJaasConfig`. Kafka's name stays supported. */
  readonly 'sasl.jaas.config'?: PlainClientSettingOptions['sasl.jaas.config']
  /** Amazon's `IAMOAuthBearerLoginCallbackHandler` selects IAM authentication for MSK. No Java class is loaded. */
  readonly saslLoginCallbackHandlerClass?: PlainClientSettingOptions['saslLoginCallbackHandlerClass']
  /** Amazon's `IAMOAuthBearerLoginCallbackHandler` selects IAM authentication for MSK. No Java class is loaded. @deprecated In code, prefer `saslLoginCallbackHandlerClass`. Kafka's name stays supported. */
  readonly 'sasl.login.callback.handler.class'?: PlainClientSettingOptions['sasl.login.callback.handler.class']
  /** The same as `sasl.login.callback.handler.class`. */
  readonly saslClientCallbackHandlerClass?: PlainClientSettingOptions['saslClientCallbackHandlerClass']
  /** The same as `sasl.login.callback.handler.class`. @deprecated In code, prefer `saslClientCallbackHandlerClass`. Kafka's name stays supported. */
  readonly 'sasl.client.callback.handler.class'?: PlainClientSettingOptions['sasl.client.callback.handler.class']
  /** The Kerberos service name of the brokers, often `kafka`. */
  readonly saslKerberosServiceName?: PlainClientSettingOptions['saslKerberosServiceName']
  /** The Kerberos service name of the brokers, often `kafka`. @deprecated In code, prefer `saslKerberosServiceName`. Kafka's name stays supported. */
  readonly 'sasl.kerberos.service.name'?: PlainClientSettingOptions['sasl.kerberos.service.name']
  /** The token endpoint of the identity provider, or a file that contains the token (`file:///...`). */
  readonly saslOauthbearerTokenEndpointUrl?: PlainClientSettingOptions['saslOauthbearerTokenEndpointUrl']
  /** The token endpoint of the identity provider, or a file that contains the token (`file:///...`). @deprecated In code, prefer `saslOauthbearerTokenEndpointUrl`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.token.endpoint.url'?: PlainClientSettingOptions['sasl.oauthbearer.token.endpoint.url']
  /** How to obtain tokens: `ClientCredentialsJwtRetriever`, `JwtBearerJwtRetriever` (with an assertion) or `FileJwtRetriever`. */
  readonly saslOauthbearerJwtRetrieverClass?: PlainClientSettingOptions['saslOauthbearerJwtRetrieverClass']
  /** How to obtain tokens: `ClientCredentialsJwtRetriever`, `JwtBearerJwtRetriever` (with an assertion) or `FileJwtRetriever`. @deprecated In code, prefer `saslOauthbearerJwtRetrieverClass`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.jwt.retriever.class'?: PlainClientSettingOptions['sasl.oauthbearer.jwt.retriever.class']
  /** The OAuth client id for token requests. */
  readonly saslOauthbearerClientCredentialsClientId?: PlainClientSettingOptions['saslOauthbearerClientCredentialsClientId']
  /** The OAuth client id for token requests. @deprecated In code, prefer `saslOauthbearerClientCredentialsClientId`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.client.credentials.client.id'?: PlainClientSettingOptions['sasl.oauthbearer.client.credentials.client.id']
  /** The OAuth client secret for token requests. */
  readonly saslOauthbearerClientCredentialsClientSecret?: PlainClientSettingOptions['saslOauthbearerClientCredentialsClientSecret']
  /** The OAuth client secret for token requests. @deprecated In code, prefer `saslOauthbearerClientCredentialsClientSecret`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.client.credentials.client.secret'?: PlainClientSettingOptions['sasl.oauthbearer.client.credentials.client.secret']
  /** The PEM file with the private key that signs assertions. */
  readonly saslOauthbearerAssertionPrivateKeyFile?: PlainClientSettingOptions['saslOauthbearerAssertionPrivateKeyFile']
  /** The PEM file with the private key that signs assertions. @deprecated In code, prefer `saslOauthbearerAssertionPrivateKeyFile`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.private.key.file'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.private.key.file']
  /** The passphrase of the private key that signs assertions. */
  readonly saslOauthbearerAssertionPrivateKeyPassphrase?: PlainClientSettingOptions['saslOauthbearerAssertionPrivateKeyPassphrase']
  /** The passphrase of the private key that signs assertions. @deprecated In code, prefer `saslOauthbearerAssertionPrivateKeyPassphrase`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.private.key.passphrase'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.private.key.passphrase']
  /** The signature algorithm of assertions. Default: `RS256`. */
  readonly saslOauthbearerAssertionAlgorithm?: PlainClientSettingOptions['saslOauthbearerAssertionAlgorithm']
  /** The signature algorithm of assertions. @deprecated In code, prefer `saslOauthbearerAssertionAlgorithm`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.algorithm'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.algorithm']
  /** The issuer claim of assertions. */
  readonly saslOauthbearerAssertionClaimIss?: PlainClientSettingOptions['saslOauthbearerAssertionClaimIss']
  /** The issuer claim of assertions. @deprecated In code, prefer `saslOauthbearerAssertionClaimIss`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.claim.iss'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.iss']
  /** The subject claim of assertions. */
  readonly saslOauthbearerAssertionClaimSub?: PlainClientSettingOptions['saslOauthbearerAssertionClaimSub']
  /** The subject claim of assertions. @deprecated In code, prefer `saslOauthbearerAssertionClaimSub`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.claim.sub'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.sub']
  /** The audience claim of assertions, which names the identity provider. */
  readonly saslOauthbearerAssertionClaimAud?: PlainClientSettingOptions['saslOauthbearerAssertionClaimAud']
  /** The audience claim of assertions, which names the identity provider. @deprecated In code, prefer `saslOauthbearerAssertionClaimAud`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.claim.aud'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.aud']
  /** The lifetime of an assertion. Default: `300`. */
  readonly saslOauthbearerAssertionClaimExpSeconds?: PlainClientSettingOptions['saslOauthbearerAssertionClaimExpSeconds']
  /** The lifetime of an assertion. @deprecated In code, prefer `saslOauthbearerAssertionClaimExpSeconds`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.claim.exp.seconds'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.exp.seconds']
  /** How far to backdate the start of an assertion, to allow for clock skew. Default: `60`. */
  readonly saslOauthbearerAssertionClaimNbfSeconds?: PlainClientSettingOptions['saslOauthbearerAssertionClaimNbfSeconds']
  /** How far to backdate the start of an assertion, to allow for clock skew. @deprecated In code, prefer `saslOauthbearerAssertionClaimNbfSeconds`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.claim.nbf.seconds'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.nbf.seconds']
  /** Add a unique id to each assertion. Default: `false`. */
  readonly saslOauthbearerAssertionClaimJtiInclude?: PlainClientSettingOptions['saslOauthbearerAssertionClaimJtiInclude']
  /** Add a unique id to each assertion. @deprecated In code, prefer `saslOauthbearerAssertionClaimJtiInclude`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.claim.jti.include'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.jti.include']
  /** A JSON file with additional assertion fields: `{ "header": {...}, "payload": {...} }`. */
  readonly saslOauthbearerAssertionTemplateFile?: PlainClientSettingOptions['saslOauthbearerAssertionTemplateFile']
  /** A JSON file with additional assertion fields: `{ "header": {...}, "payload": {...} }`. @deprecated In code, prefer `saslOauthbearerAssertionTemplateFile`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.template.file'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.template.file']
  /** A file with an assertion that is already signed. */
  readonly saslOauthbearerAssertionFile?: PlainClientSettingOptions['saslOauthbearerAssertionFile']
  /** A file with an assertion that is already signed. @deprecated In code, prefer `saslOauthbearerAssertionFile`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.assertion.file'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.file']
  /** The scope to request for tokens. */
  readonly saslOauthbearerScope?: PlainClientSettingOptions['saslOauthbearerScope']
  /** The scope to request for tokens. @deprecated In code, prefer `saslOauthbearerScope`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.scope'?: PlainClientSettingOptions['sasl.oauthbearer.scope']
  /** URL-encode the client id and secret, as RFC 6749 requires. Default: `false`. */
  readonly saslOauthbearerHeaderUrlencode?: PlainClientSettingOptions['saslOauthbearerHeaderUrlencode']
  /** URL-encode the client id and secret, as RFC 6749 requires. @deprecated In code, prefer `saslOauthbearerHeaderUrlencode`. Kafka's name stays supported. */
  readonly 'sasl.oauthbearer.header.urlencode'?: PlainClientSettingOptions['sasl.oauthbearer.header.urlencode']
  /** How long to wait for a token; 10 seconds if not set. In milliseconds. */
  readonly saslLoginReadTimeoutMs?: PlainClientSettingOptions['saslLoginReadTimeoutMs']
  /** How long to wait for a token; 10 seconds if not set. @deprecated In code, prefer `saslLoginReadTimeoutMs`. Kafka's name stays supported. */
  readonly 'sasl.login.read.timeout.ms'?: PlainClientSettingOptions['sasl.login.read.timeout.ms']
  /** The file with the certificates of the trusted certificate authorities. */
  readonly sslTruststoreLocation?: PlainClientSettingOptions['sslTruststoreLocation']
  /** The file with the certificates of the trusted certificate authorities. @deprecated In code, prefer `sslTruststoreLocation`. Kafka's name stays supported. */
  readonly 'ssl.truststore.location'?: PlainClientSettingOptions['ssl.truststore.location']
  /** The password of a JKS or PKCS #12 trust store. */
  readonly sslTruststorePassword?: PlainClientSettingOptions['sslTruststorePassword']
  /** The password of a JKS or PKCS #12 trust store. @deprecated In code, prefer `sslTruststorePassword`. Kafka's name stays supported. */
  readonly 'ssl.truststore.password'?: PlainClientSettingOptions['ssl.truststore.password']
  /** The trusted certificates in PEM. Without these or a trust store, the well-known public authorities are trusted. */
  readonly sslTruststoreCertificates?: PlainClientSettingOptions['sslTruststoreCertificates']
  /** The trusted certificates in PEM. Without these or a trust store, the well-known public authorities are trusted. @deprecated In code, prefer `sslTruststoreCertificates`. Kafka's name stays supported. */
  readonly 'ssl.truststore.certificates'?: PlainClientSettingOptions['ssl.truststore.certificates']
  /** The file with the client certificate and its private key. */
  readonly sslKeystoreLocation?: PlainClientSettingOptions['sslKeystoreLocation']
  /** The file with the client certificate and its private key. @deprecated In code, prefer `sslKeystoreLocation`. Kafka's name stays supported. */
  readonly 'ssl.keystore.location'?: PlainClientSettingOptions['ssl.keystore.location']
  /** The password of a JKS or PKCS #12 key store. */
  readonly sslKeystorePassword?: PlainClientSettingOptions['sslKeystorePassword']
  /** The password of a JKS or PKCS #12 key store. @deprecated In code, prefer `sslKeystorePassword`. Kafka's name stays supported. */
  readonly 'ssl.keystore.password'?: PlainClientSettingOptions['ssl.keystore.password']
  /** The client certificate chain in PEM. */
  readonly sslKeystoreCertificateChain?: PlainClientSettingOptions['sslKeystoreCertificateChain']
  /** The client certificate chain in PEM. @deprecated In code, prefer `sslKeystoreCertificateChain`. Kafka's name stays supported. */
  readonly 'ssl.keystore.certificate.chain'?: PlainClientSettingOptions['ssl.keystore.certificate.chain']
  /** The private key of the client certificate in PEM. */
  readonly sslKeystoreKey?: PlainClientSettingOptions['sslKeystoreKey']
  /** The private key of the client certificate in PEM. @deprecated In code, prefer `sslKeystoreKey`. Kafka's name stays supported. */
  readonly 'ssl.keystore.key'?: PlainClientSettingOptions['ssl.keystore.key']
  /** The password of the private key. */
  readonly sslKeyPassword?: PlainClientSettingOptions['sslKeyPassword']
  /** The password of the private key. @deprecated In code, prefer `sslKeyPassword`. Kafka's name stays supported. */
  readonly 'ssl.key.password'?: PlainClientSettingOptions['ssl.key.password']
  /** Verify that the certificate of a broker matches its host name. Default: `https`. */
  readonly sslEndpointIdentificationAlgorithm?: PlainClientSettingOptions['sslEndpointIdentificationAlgorithm']
  /** Verify that the certificate of a broker matches its host name. @deprecated In code, prefer `sslEndpointIdentificationAlgorithm`. Kafka's name stays supported. */
  readonly 'ssl.endpoint.identification.algorithm'?: PlainClientSettingOptions['ssl.endpoint.identification.algorithm']
  /** The TLS versions to allow. Default: `TLSv1.2`, `TLSv1.3`. */
  readonly sslEnabledProtocols?: PlainClientSettingOptions['sslEnabledProtocols']
  /** The TLS versions to allow. @deprecated In code, prefer `sslEnabledProtocols`. Kafka's name stays supported. */
  readonly 'ssl.enabled.protocols'?: PlainClientSettingOptions['ssl.enabled.protocols']
  /** The cipher suites to allow, by their Java or OpenSSL names. */
  readonly sslCipherSuites?: PlainClientSettingOptions['sslCipherSuites']
  /** The cipher suites to allow, by their Java or OpenSSL names. @deprecated In code, prefer `sslCipherSuites`. Kafka's name stays supported. */
  readonly 'ssl.cipher.suites'?: PlainClientSettingOptions['ssl.cipher.suites']
}

type PlainProducerSettingOptions = OptionsOf<typeof producerSettings>

export type ProducerSettingOptions = {
  /** Wait for all in-sync replicas (all, -1), for the leader only (1), or for no acknowledgement (0). Default: `all`. */
  readonly acks?: PlainProducerSettingOptions['acks']
  /** Send a partition's batch once it reaches this many bytes. The records of one call may form a larger batch. In bytes. Default: `16384`. */
  readonly batchSize?: PlainProducerSettingOptions['batchSize']
  /** Send a partition's batch once it reaches this many bytes. The records of one call may form a larger batch. @deprecated In code, prefer `batchSize`. Kafka's name stays supported. */
  readonly 'batch.size'?: PlainProducerSettingOptions['batch.size']
  /** How long to wait for more records before sending a batch that is not full. In milliseconds. Default: `5`. */
  readonly lingerMs?: PlainProducerSettingOptions['lingerMs']
  /** How long to wait for more records before sending a batch that is not full. @deprecated In code, prefer `lingerMs`. Kafka's name stays supported. */
  readonly 'linger.ms'?: PlainProducerSettingOptions['linger.ms']
  /** The maximum bytes of unacknowledged records to hold. In bytes. Default: `33554432`. */
  readonly bufferMemory?: PlainProducerSettingOptions['bufferMemory']
  /** The maximum bytes of unacknowledged records to hold. @deprecated In code, prefer `bufferMemory`. Kafka's name stays supported. */
  readonly 'buffer.memory'?: PlainProducerSettingOptions['buffer.memory']
  /** How long a send may wait for buffer memory or metadata before it fails. In milliseconds. Default: `60000`. */
  readonly maxBlockMs?: PlainProducerSettingOptions['maxBlockMs']
  /** How long a send may wait for buffer memory or metadata before it fails. @deprecated In code, prefer `maxBlockMs`. Kafka's name stays supported. */
  readonly 'max.block.ms'?: PlainProducerSettingOptions['max.block.ms']
  /** The maximum size of a request in bytes. A larger record is rejected. In bytes. Default: `1048576`. */
  readonly maxRequestSize?: PlainProducerSettingOptions['maxRequestSize']
  /** The maximum size of a request in bytes. A larger record is rejected. @deprecated In code, prefer `maxRequestSize`. Kafka's name stays supported. */
  readonly 'max.request.size'?: PlainProducerSettingOptions['max.request.size']
  /** Fail a record that is not acknowledged within this time, including retries. In milliseconds. Default: `120000`. */
  readonly deliveryTimeoutMs?: PlainProducerSettingOptions['deliveryTimeoutMs']
  /** Fail a record that is not acknowledged within this time, including retries. @deprecated In code, prefer `deliveryTimeoutMs`. Kafka's name stays supported. */
  readonly 'delivery.timeout.ms'?: PlainProducerSettingOptions['delivery.timeout.ms']
  /** How long to wait for the response to a request. In milliseconds. Default: `30000`. */
  readonly requestTimeoutMs?: PlainProducerSettingOptions['requestTimeoutMs']
  /** How long to wait for the response to a request. @deprecated In code, prefer `requestTimeoutMs`. Kafka's name stays supported. */
  readonly 'request.timeout.ms'?: PlainProducerSettingOptions['request.timeout.ms']
  /** The maximum number of retries of a batch, within the delivery timeout. Default: `2147483647`. */
  readonly retries?: PlainProducerSettingOptions['retries']
  /** The backoff after a first failure. It doubles with each further failure. In milliseconds. Default: `100`. */
  readonly retryBackoffMs?: PlainProducerSettingOptions['retryBackoffMs']
  /** The backoff after a first failure. It doubles with each further failure. @deprecated In code, prefer `retryBackoffMs`. Kafka's name stays supported. */
  readonly 'retry.backoff.ms'?: PlainProducerSettingOptions['retry.backoff.ms']
  /** The maximum backoff between two attempts. In milliseconds. Default: `1000`. */
  readonly retryBackoffMaxMs?: PlainProducerSettingOptions['retryBackoffMaxMs']
  /** The maximum backoff between two attempts. @deprecated In code, prefer `retryBackoffMaxMs`. Kafka's name stays supported. */
  readonly 'retry.backoff.max.ms'?: PlainProducerSettingOptions['retry.backoff.max.ms']
  /** The maximum number of requests in flight to one broker. Default: `5`. */
  readonly maxInFlightRequestsPerConnection?: PlainProducerSettingOptions['maxInFlightRequestsPerConnection']
  /** The maximum number of requests in flight to one broker. @deprecated In code, prefer `maxInFlightRequestsPerConnection`. Kafka's name stays supported. */
  readonly 'max.in.flight.requests.per.connection'?: PlainProducerSettingOptions['max.in.flight.requests.per.connection']
  /** Let the broker discard duplicate batches and preserve their order across retries. Default: `true`. */
  readonly enableIdempotence?: PlainProducerSettingOptions['enableIdempotence']
  /** Let the broker discard duplicate batches and preserve their order across retries. @deprecated In code, prefer `enableIdempotence`. Kafka's name stays supported. */
  readonly 'enable.idempotence'?: PlainProducerSettingOptions['enable.idempotence']
  /** Compress batches with this codec. Default: `none`. */
  readonly compressionType?: PlainProducerSettingOptions['compressionType']
  /** Compress batches with this codec. @deprecated In code, prefer `compressionType`. Kafka's name stays supported. */
  readonly 'compression.type'?: PlainProducerSettingOptions['compression.type']
  /** The gzip level, from fastest (1) to smallest (9); -1 uses the default of the codec. Default: `-1`. */
  readonly compressionGzipLevel?: PlainProducerSettingOptions['compressionGzipLevel']
  /** The gzip level, from fastest (1) to smallest (9); -1 uses the default of the codec. @deprecated In code, prefer `compressionGzipLevel`. Kafka's name stays supported. */
  readonly 'compression.gzip.level'?: PlainProducerSettingOptions['compression.gzip.level']
  /** Has no effect, because the lz4 codec has one level. Any other value logs a warning. Default: `9`. */
  readonly compressionLz4Level?: PlainProducerSettingOptions['compressionLz4Level']
  /** Has no effect, because the lz4 codec has one level. Any other value logs a warning. @deprecated In code, prefer `compressionLz4Level`. Kafka's name stays supported. */
  readonly 'compression.lz4.level'?: PlainProducerSettingOptions['compression.lz4.level']
  /** The zstd level, from fastest (negative) to smallest (22). Default: `3`. */
  readonly compressionZstdLevel?: PlainProducerSettingOptions['compressionZstdLevel']
  /** The zstd level, from fastest (negative) to smallest (22). @deprecated In code, prefer `compressionZstdLevel`. Kafka's name stays supported. */
  readonly 'compression.zstd.level'?: PlainProducerSettingOptions['compression.zstd.level']
  /** Send more of the records without a key to partitions on faster brokers. Default: `true`. */
  readonly partitionerAdaptivePartitioningEnable?: PlainProducerSettingOptions['partitionerAdaptivePartitioningEnable']
  /** Send more of the records without a key to partitions on faster brokers. @deprecated In code, prefer `partitionerAdaptivePartitioningEnable`. Kafka's name stays supported. */
  readonly 'partitioner.adaptive.partitioning.enable'?: PlainProducerSettingOptions['partitioner.adaptive.partitioning.enable']
  /** Avoid partitions whose broker has accepted nothing for this long; 0 disables the check. In milliseconds. Default: `0`. */
  readonly partitionerAvailabilityTimeoutMs?: PlainProducerSettingOptions['partitionerAvailabilityTimeoutMs']
  /** Avoid partitions whose broker has accepted nothing for this long; 0 disables the check. @deprecated In code, prefer `partitionerAvailabilityTimeoutMs`. Kafka's name stays supported. */
  readonly 'partitioner.availability.timeout.ms'?: PlainProducerSettingOptions['partitioner.availability.timeout.ms']
  /** Choose partitions as if no record had a key. Default: `false`. */
  readonly partitionerIgnoreKeys?: PlainProducerSettingOptions['partitionerIgnoreKeys']
  /** Choose partitions as if no record had a key. @deprecated In code, prefer `partitionerIgnoreKeys`. Kafka's name stays supported. */
  readonly 'partitioner.ignore.keys'?: PlainProducerSettingOptions['partitioner.ignore.keys']
  /** Send records without a key only to leaders in `client.rack`, if it has any. This saves traffic between zones. Default: `false`. */
  readonly partitionerRackAware?: PlainProducerSettingOptions['partitionerRackAware']
  /** Send records without a key only to leaders in `client.rack`, if it has any. This saves traffic between zones. @deprecated In code, prefer `partitionerRackAware`. Kafka's name stays supported. */
  readonly 'partitioner.rack.aware'?: PlainProducerSettingOptions['partitioner.rack.aware']
  /** The rack of this producer, for `partitioner.rack.aware`. */
  readonly clientRack?: PlainProducerSettingOptions['clientRack']
  /** The rack of this producer, for `partitioner.rack.aware`. @deprecated In code, prefer `clientRack`. Kafka's name stays supported. */
  readonly 'client.rack'?: PlainProducerSettingOptions['client.rack']
  /** Make the producer transactional, and fence other producers with the same id. */
  readonly transactionalId?: PlainProducerSettingOptions['transactionalId']
  /** Make the producer transactional, and fence other producers with the same id. @deprecated In code, prefer `transactionalId`. Kafka's name stays supported. */
  readonly 'transactional.id'?: PlainProducerSettingOptions['transactional.id']
  /** The coordinator aborts a transaction that stays open for longer than this. In milliseconds. Default: `60000`. */
  readonly transactionTimeoutMs?: PlainProducerSettingOptions['transactionTimeoutMs']
  /** The coordinator aborts a transaction that stays open for longer than this. @deprecated In code, prefer `transactionTimeoutMs`. Kafka's name stays supported. */
  readonly 'transaction.timeout.ms'?: PlainProducerSettingOptions['transaction.timeout.ms']
  /** Stop refreshing the metadata of a topic that nothing was sent to for this long. In milliseconds. Default: `300000`. */
  readonly metadataMaxIdleMs?: PlainProducerSettingOptions['metadataMaxIdleMs']
  /** Stop refreshing the metadata of a topic that nothing was sent to for this long. @deprecated In code, prefer `metadataMaxIdleMs`. Kafka's name stays supported. */
  readonly 'metadata.max.idle.ms'?: PlainProducerSettingOptions['metadata.max.idle.ms']
}

type PlainConsumerSettingOptions = OptionsOf<typeof consumerSettings>

export type ConsumerSettingOptions = {
  /** The consumer group to join and to commit offsets to. */
  readonly groupId?: PlainConsumerSettingOptions['groupId']
  /** The consumer group to join and to commit offsets to. @deprecated In code, prefer `groupId`. Kafka's name stays supported. */
  readonly 'group.id'?: PlainConsumerSettingOptions['group.id']
  /** A static member id, which keeps the assignment across a restart shorter than the session timeout. */
  readonly groupInstanceId?: PlainConsumerSettingOptions['groupInstanceId']
  /** A static member id, which keeps the assignment across a restart shorter than the session timeout. @deprecated In code, prefer `groupInstanceId`. Kafka's name stays supported. */
  readonly 'group.instance.id'?: PlainConsumerSettingOptions['group.instance.id']
  /** Whether a group member (classic) or the coordinator (consumer, KIP-848) assigns partitions. Default: `classic`. */
  readonly groupProtocol?: PlainConsumerSettingOptions['groupProtocol']
  /** Whether a group member (classic) or the coordinator (consumer, KIP-848) assigns partitions. @deprecated In code, prefer `groupProtocol`. Kafka's name stays supported. */
  readonly 'group.protocol'?: PlainConsumerSettingOptions['group.protocol']
  /** The assignor that the coordinator uses with `group.protocol=consumer`. */
  readonly groupRemoteAssignor?: PlainConsumerSettingOptions['groupRemoteAssignor']
  /** The assignor that the coordinator uses with `group.protocol=consumer`. @deprecated In code, prefer `groupRemoteAssignor`. Kafka's name stays supported. */
  readonly 'group.remote.assignor'?: PlainConsumerSettingOptions['group.remote.assignor']
  /** The assignors in order of preference. The group uses one that all members support. Default: `range`, `cooperative-sticky`. */
  readonly partitionAssignmentStrategy?: PlainConsumerSettingOptions['partitionAssignmentStrategy']
  /** The assignors in order of preference. The group uses one that all members support. @deprecated In code, prefer `partitionAssignmentStrategy`. Kafka's name stays supported. */
  readonly 'partition.assignment.strategy'?: PlainConsumerSettingOptions['partition.assignment.strategy']
  /** The coordinator removes a member after this long without a heartbeat. With `group.protocol=consumer`, the broker sets it. In milliseconds. Default: `45000`. */
  readonly sessionTimeoutMs?: PlainConsumerSettingOptions['sessionTimeoutMs']
  /** The coordinator removes a member after this long without a heartbeat. With `group.protocol=consumer`, the broker sets it. @deprecated In code, prefer `sessionTimeoutMs`. Kafka's name stays supported. */
  readonly 'session.timeout.ms'?: PlainConsumerSettingOptions['session.timeout.ms']
  /** How often to send a heartbeat to the coordinator. In milliseconds. Default: `3000`. */
  readonly heartbeatIntervalMs?: PlainConsumerSettingOptions['heartbeatIntervalMs']
  /** How often to send a heartbeat to the coordinator. @deprecated In code, prefer `heartbeatIntervalMs`. Kafka's name stays supported. */
  readonly 'heartbeat.interval.ms'?: PlainConsumerSettingOptions['heartbeat.interval.ms']
  /** Leave the group if processing takes longer than this, so that other members can take over the partitions. In milliseconds. Default: `300000`. */
  readonly maxPollIntervalMs?: PlainConsumerSettingOptions['maxPollIntervalMs']
  /** Leave the group if processing takes longer than this, so that other members can take over the partitions. @deprecated In code, prefer `maxPollIntervalMs`. Kafka's name stays supported. */
  readonly 'max.poll.interval.ms'?: PlainConsumerSettingOptions['max.poll.interval.ms']
  /** Return at most this many records from `poll`, and move on to another partition after this many. `batches` is not limited. Default: `500`. */
  readonly maxPollRecords?: PlainConsumerSettingOptions['maxPollRecords']
  /** Return at most this many records from `poll`, and move on to another partition after this many. `batches` is not limited. @deprecated In code, prefer `maxPollRecords`. Kafka's name stays supported. */
  readonly 'max.poll.records'?: PlainConsumerSettingOptions['max.poll.records']
  /** Commit the offsets of processed records periodically and before partitions are revoked. Default: `true`. */
  readonly enableAutoCommit?: PlainConsumerSettingOptions['enableAutoCommit']
  /** Commit the offsets of processed records periodically and before partitions are revoked. @deprecated In code, prefer `enableAutoCommit`. Kafka's name stays supported. */
  readonly 'enable.auto.commit'?: PlainConsumerSettingOptions['enable.auto.commit']
  /** How often to auto-commit. In milliseconds. Default: `5000`. */
  readonly autoCommitIntervalMs?: PlainConsumerSettingOptions['autoCommitIntervalMs']
  /** How often to auto-commit. @deprecated In code, prefer `autoCommitIntervalMs`. Kafka's name stays supported. */
  readonly 'auto.commit.interval.ms'?: PlainConsumerSettingOptions['auto.commit.interval.ms']
  /** Where to start if the group has no committed offset or the offset is out of range. Default: `latest`. With `safe-v1`: `earliest`. */
  readonly autoOffsetReset?: PlainConsumerSettingOptions['autoOffsetReset']
  /** Where to start if the group has no committed offset or the offset is out of range. @deprecated In code, prefer `autoOffsetReset`. Kafka's name stays supported. */
  readonly 'auto.offset.reset'?: PlainConsumerSettingOptions['auto.offset.reset']
  /** Whether to read transactional records immediately or only after they are committed. Default: `read_uncommitted`. With `safe-v1`: `read_committed`. */
  readonly isolationLevel?: PlainConsumerSettingOptions['isolationLevel']
  /** Whether to read transactional records immediately or only after they are committed. @deprecated In code, prefer `isolationLevel`. Kafka's name stays supported. */
  readonly 'isolation.level'?: PlainConsumerSettingOptions['isolation.level']
  /** The broker delays a fetch response until it has this many bytes. In bytes. Default: `1`. */
  readonly fetchMinBytes?: PlainConsumerSettingOptions['fetchMinBytes']
  /** The broker delays a fetch response until it has this many bytes. @deprecated In code, prefer `fetchMinBytes`. Kafka's name stays supported. */
  readonly 'fetch.min.bytes'?: PlainConsumerSettingOptions['fetch.min.bytes']
  /** The maximum bytes per fetch response, and the maximum bytes buffered for reading. One request asks for at most 8 MB, unless max.partition.fetch.bytes or fetch.min.bytes needs more. In bytes. Default: `52428800`. */
  readonly fetchMaxBytes?: PlainConsumerSettingOptions['fetchMaxBytes']
  /** The maximum bytes per fetch response, and the maximum bytes buffered for reading. One request asks for at most 8 MB, unless max.partition.fetch.bytes or fetch.min.bytes needs more. @deprecated In code, prefer `fetchMaxBytes`. Kafka's name stays supported. */
  readonly 'fetch.max.bytes'?: PlainConsumerSettingOptions['fetch.max.bytes']
  /** How long the broker may wait for `fetch.min.bytes`. In milliseconds. Default: `500`. */
  readonly fetchMaxWaitMs?: PlainConsumerSettingOptions['fetchMaxWaitMs']
  /** How long the broker may wait for `fetch.min.bytes`. @deprecated In code, prefer `fetchMaxWaitMs`. Kafka's name stays supported. */
  readonly 'fetch.max.wait.ms'?: PlainConsumerSettingOptions['fetch.max.wait.ms']
  /** The maximum bytes per partition in a fetch response. In bytes. Default: `1048576`. */
  readonly maxPartitionFetchBytes?: PlainConsumerSettingOptions['maxPartitionFetchBytes']
  /** The maximum bytes per partition in a fetch response. @deprecated In code, prefer `maxPartitionFetchBytes`. Kafka's name stays supported. */
  readonly 'max.partition.fetch.bytes'?: PlainConsumerSettingOptions['max.partition.fetch.bytes']
  /** Verify the checksum of each batch. Default: `true`. */
  readonly checkCrcs?: PlainConsumerSettingOptions['checkCrcs']
  /** Verify the checksum of each batch. @deprecated In code, prefer `checkCrcs`. Kafka's name stays supported. */
  readonly 'check.crcs'?: PlainConsumerSettingOptions['check.crcs']
  /** The rack of this client, for fetching from a nearby replica and for rack-aware assignment. */
  readonly clientRack?: PlainConsumerSettingOptions['clientRack']
  /** The rack of this client, for fetching from a nearby replica and for rack-aware assignment. @deprecated In code, prefer `clientRack`. Kafka's name stays supported. */
  readonly 'client.rack'?: PlainConsumerSettingOptions['client.rack']
  /** Let the broker create a subscribed topic that does not exist. Default: `true`. */
  readonly allowAutoCreateTopics?: PlainConsumerSettingOptions['allowAutoCreateTopics']
  /** Let the broker create a subscribed topic that does not exist. @deprecated In code, prefer `allowAutoCreateTopics`. Kafka's name stays supported. */
  readonly 'allow.auto.create.topics'?: PlainConsumerSettingOptions['allow.auto.create.topics']
  /** Exclude internal topics from pattern subscriptions. With `group.protocol=consumer`, the broker decides. Default: `true`. */
  readonly excludeInternalTopics?: PlainConsumerSettingOptions['excludeInternalTopics']
  /** Exclude internal topics from pattern subscriptions. With `group.protocol=consumer`, the broker decides. @deprecated In code, prefer `excludeInternalTopics`. Kafka's name stays supported. */
  readonly 'exclude.internal.topics'?: PlainConsumerSettingOptions['exclude.internal.topics']
  /** The timeout of commits and offset lookups. In milliseconds. Default: `60000`. */
  readonly defaultApiTimeoutMs?: PlainConsumerSettingOptions['defaultApiTimeoutMs']
  /** The timeout of commits and offset lookups. @deprecated In code, prefer `defaultApiTimeoutMs`. Kafka's name stays supported. */
  readonly 'default.api.timeout.ms'?: PlainConsumerSettingOptions['default.api.timeout.ms']
  /** Look for new topics and partitions, and for a nearer replica, at least this often. In milliseconds. Default: `300000`. */
  readonly metadataMaxAgeMs?: PlainConsumerSettingOptions['metadataMaxAgeMs']
  /** Look for new topics and partitions, and for a nearer replica, at least this often. @deprecated In code, prefer `metadataMaxAgeMs`. Kafka's name stays supported. */
  readonly 'metadata.max.age.ms'?: PlainConsumerSettingOptions['metadata.max.age.ms']
}

type PlainShareSettingOptions = OptionsOf<typeof shareConsumerSettings>

export type ShareSettingOptions = {
  /** The share group to join. Required. */
  readonly groupId?: PlainShareSettingOptions['groupId']
  /** The share group to join. Required. @deprecated In code, prefer `groupId`. Kafka's name stays supported. */
  readonly 'group.id'?: PlainShareSettingOptions['group.id']
  /** Accept a record when the application requests the next one (implicit), or only when it calls `accept` (explicit). Default: `implicit`. */
  readonly shareAcknowledgementMode?: PlainShareSettingOptions['shareAcknowledgementMode']
  /** Accept a record when the application requests the next one (implicit), or only when it calls `accept` (explicit). @deprecated In code, prefer `shareAcknowledgementMode`. Kafka's name stays supported. */
  readonly 'share.acknowledgement.mode'?: PlainShareSettingOptions['share.acknowledgement.mode']
  /** Acquire whole record batches, which may exceed `max.poll.records`, or respect that limit (Kafka 4.2 and later). Default: `batch_optimized`. */
  readonly shareAcquireMode?: PlainShareSettingOptions['shareAcquireMode']
  /** Acquire whole record batches, which may exceed `max.poll.records`, or respect that limit (Kafka 4.2 and later). @deprecated In code, prefer `shareAcquireMode`. Kafka's name stays supported. */
  readonly 'share.acquire.mode'?: PlainShareSettingOptions['share.acquire.mode']
  /** Renew the locks of unacknowledged records, for up to `max.poll.interval.ms`. Default: `true`. */
  readonly shareAutoRenew?: PlainShareSettingOptions['shareAutoRenew']
  /** Renew the locks of unacknowledged records, for up to `max.poll.interval.ms`. @deprecated In code, prefer `shareAutoRenew`. Kafka's name stays supported. */
  readonly 'share.auto.renew'?: PlainShareSettingOptions['share.auto.renew']
  /** Let `run` with `eachRecord` acquire more records than it has free slots. That is faster for very short jobs. Default: `true`. With `safe-v2`: `false`. */
  readonly sharePrefetch?: PlainShareSettingOptions['sharePrefetch']
  /** Let `run` with `eachRecord` acquire more records than it has free slots. That is faster for very short jobs. @deprecated In code, prefer `sharePrefetch`. Kafka's name stays supported. */
  readonly 'share.prefetch'?: PlainShareSettingOptions['share.prefetch']
  /** Acquire this many records from a broker at a time. Default: `500`. */
  readonly maxPollRecords?: PlainShareSettingOptions['maxPollRecords']
  /** Acquire this many records from a broker at a time. @deprecated In code, prefer `maxPollRecords`. Kafka's name stays supported. */
  readonly 'max.poll.records'?: PlainShareSettingOptions['max.poll.records']
  /** Release all records and leave the group if the application makes no progress for this long. In milliseconds. Default: `300000`. */
  readonly maxPollIntervalMs?: PlainShareSettingOptions['maxPollIntervalMs']
  /** Release all records and leave the group if the application makes no progress for this long. @deprecated In code, prefer `maxPollIntervalMs`. Kafka's name stays supported. */
  readonly 'max.poll.interval.ms'?: PlainShareSettingOptions['max.poll.interval.ms']
  /** The broker delays a fetch response until it has this many bytes. In bytes. Default: `1`. */
  readonly fetchMinBytes?: PlainShareSettingOptions['fetchMinBytes']
  /** The broker delays a fetch response until it has this many bytes. @deprecated In code, prefer `fetchMinBytes`. Kafka's name stays supported. */
  readonly 'fetch.min.bytes'?: PlainShareSettingOptions['fetch.min.bytes']
  /** The maximum bytes per fetch response. In bytes. Default: `52428800`. */
  readonly fetchMaxBytes?: PlainShareSettingOptions['fetchMaxBytes']
  /** The maximum bytes per fetch response. @deprecated In code, prefer `fetchMaxBytes`. Kafka's name stays supported. */
  readonly 'fetch.max.bytes'?: PlainShareSettingOptions['fetch.max.bytes']
  /** How long the broker may wait for `fetch.min.bytes`. In milliseconds. Default: `500`. */
  readonly fetchMaxWaitMs?: PlainShareSettingOptions['fetchMaxWaitMs']
  /** How long the broker may wait for `fetch.min.bytes`. @deprecated In code, prefer `fetchMaxWaitMs`. Kafka's name stays supported. */
  readonly 'fetch.max.wait.ms'?: PlainShareSettingOptions['fetch.max.wait.ms']
  /** Verify the checksum of each batch. Default: `true`. */
  readonly checkCrcs?: PlainShareSettingOptions['checkCrcs']
  /** Verify the checksum of each batch. @deprecated In code, prefer `checkCrcs`. Kafka's name stays supported. */
  readonly 'check.crcs'?: PlainShareSettingOptions['check.crcs']
  /** The rack of this member, which is sent to the assignor of the group. */
  readonly clientRack?: PlainShareSettingOptions['clientRack']
  /** The rack of this member, which is sent to the assignor of the group. @deprecated In code, prefer `clientRack`. Kafka's name stays supported. */
  readonly 'client.rack'?: PlainShareSettingOptions['client.rack']
  /** Let the broker create a subscribed topic that does not exist. Default: `true`. With `safe-v2`: `false`. */
  readonly allowAutoCreateTopics?: PlainShareSettingOptions['allowAutoCreateTopics']
  /** Let the broker create a subscribed topic that does not exist. @deprecated In code, prefer `allowAutoCreateTopics`. Kafka's name stays supported. */
  readonly 'allow.auto.create.topics'?: PlainShareSettingOptions['allow.auto.create.topics']
}

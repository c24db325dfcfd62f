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
  /** Kafka's name for `clientId`. The name of the client in broker logs and quotas. */
  readonly 'client.id'?: PlainClientSettingOptions['client.id']
  /** How long to wait for the response to a request. In milliseconds. Default: `30000`. */
  readonly requestTimeoutMs?: PlainClientSettingOptions['requestTimeoutMs']
  /** Kafka's name for `requestTimeoutMs`. How long to wait for the response to a request. */
  readonly 'request.timeout.ms'?: PlainClientSettingOptions['request.timeout.ms']
  /** The backoff after a first failure. It doubles with each further failure. In milliseconds. Default: `100`. */
  readonly retryBackoffMs?: PlainClientSettingOptions['retryBackoffMs']
  /** Kafka's name for `retryBackoffMs`. The backoff after a first failure. It doubles with each further failure. */
  readonly 'retry.backoff.ms'?: PlainClientSettingOptions['retry.backoff.ms']
  /** The maximum backoff between two attempts. In milliseconds. Default: `1000`. */
  readonly retryBackoffMaxMs?: PlainClientSettingOptions['retryBackoffMaxMs']
  /** Kafka's name for `retryBackoffMaxMs`. The maximum backoff between two attempts. */
  readonly 'retry.backoff.max.ms'?: PlainClientSettingOptions['retry.backoff.max.ms']
  /** The backoff before reconnecting to a broker. It doubles with each failure. In milliseconds. Default: `50`. */
  readonly reconnectBackoffMs?: PlainClientSettingOptions['reconnectBackoffMs']
  /** Kafka's name for `reconnectBackoffMs`. The backoff before reconnecting to a broker. It doubles with each failure. */
  readonly 'reconnect.backoff.ms'?: PlainClientSettingOptions['reconnect.backoff.ms']
  /** The maximum backoff before reconnecting. In milliseconds. Default: `1000`. */
  readonly reconnectBackoffMaxMs?: PlainClientSettingOptions['reconnectBackoffMaxMs']
  /** Kafka's name for `reconnectBackoffMaxMs`. The maximum backoff before reconnecting. */
  readonly 'reconnect.backoff.max.ms'?: PlainClientSettingOptions['reconnect.backoff.max.ms']
  /** How long to wait for a connection to be established. In milliseconds. Default: `10000`. */
  readonly socketConnectionSetupTimeoutMs?: PlainClientSettingOptions['socketConnectionSetupTimeoutMs']
  /** Kafka's name for `socketConnectionSetupTimeoutMs`. How long to wait for a connection to be established. */
  readonly 'socket.connection.setup.timeout.ms'?: PlainClientSettingOptions['socket.connection.setup.timeout.ms']
  /** Close a connection that has been idle for this long; -1 keeps it open. In milliseconds. Default: `540000`. */
  readonly connectionsMaxIdleMs?: PlainClientSettingOptions['connectionsMaxIdleMs']
  /** Kafka's name for `connectionsMaxIdleMs`. Close a connection that has been idle for this long; -1 keeps it open. */
  readonly 'connections.max.idle.ms'?: PlainClientSettingOptions['connections.max.idle.ms']
  /** Refresh the metadata of topics in use at least this often. In milliseconds. Default: `300000`. */
  readonly metadataMaxAgeMs?: PlainClientSettingOptions['metadataMaxAgeMs']
  /** Kafka's name for `metadataMaxAgeMs`. Refresh the metadata of topics in use at least this often. */
  readonly 'metadata.max.age.ms'?: PlainClientSettingOptions['metadata.max.age.ms']
  /** Whether to return to the bootstrap servers when no known broker can be reached. Default: `rebootstrap`. */
  readonly metadataRecoveryStrategy?: PlainClientSettingOptions['metadataRecoveryStrategy']
  /** Kafka's name for `metadataRecoveryStrategy`. Whether to return to the bootstrap servers when no known broker can be reached. */
  readonly 'metadata.recovery.strategy'?: PlainClientSettingOptions['metadata.recovery.strategy']
  /** Also return to the bootstrap servers if the known brokers have supplied no metadata for this long. In milliseconds. Default: `300000`. */
  readonly metadataRecoveryRebootstrapTriggerMs?: PlainClientSettingOptions['metadataRecoveryRebootstrapTriggerMs']
  /** Kafka's name for `metadataRecoveryRebootstrapTriggerMs`. Also return to the bootstrap servers if the known brokers have supplied no metadata for this long. */
  readonly 'metadata.recovery.rebootstrap.trigger.ms'?: PlainClientSettingOptions['metadata.recovery.rebootstrap.trigger.ms']
  /** Return to the bootstrap servers if the address of a broker leads to another node or cluster. Brokers detect this from Kafka 4.4 on, except on SASL listeners. Default: `true`. */
  readonly metadataClusterCheckEnable?: PlainClientSettingOptions['metadataClusterCheckEnable']
  /** Kafka's name for `metadataClusterCheckEnable`. Return to the bootstrap servers if the address of a broker leads to another node or cluster. Brokers detect this from Kafka 4.4 on, except on SASL listeners. */
  readonly 'metadata.cluster.check.enable'?: PlainClientSettingOptions['metadata.cluster.check.enable']
  /** Push client metrics to brokers that request them. Default: `true`. */
  readonly enableMetricsPush?: PlainClientSettingOptions['enableMetricsPush']
  /** Kafka's name for `enableMetricsPush`. Push client metrics to brokers that request them. */
  readonly 'enable.metrics.push'?: PlainClientSettingOptions['enable.metrics.push']
  /** Whether to encrypt connections (SSL), authenticate (SASL), or both. Default: `PLAINTEXT`. */
  readonly securityProtocol?: PlainClientSettingOptions['securityProtocol']
  /** Kafka's name for `securityProtocol`. Whether to encrypt connections (SSL), authenticate (SASL), or both. */
  readonly 'security.protocol'?: PlainClientSettingOptions['security.protocol']
  /** The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM. */
  readonly saslMechanism?: PlainClientSettingOptions['saslMechanism']
  /** Kafka's name for `saslMechanism`. The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM. */
  readonly 'sasl.mechanism'?: PlainClientSettingOptions['sasl.mechanism']
  /** The credentials in JAAS syntax: `CLASS required username="..." password="...";`. */
  readonly saslJaasConfig?: PlainClientSettingOptions['saslJaasConfig']
  /** Kafka's name for `saslJaasConfig`. The credentials in JAAS syntax: `CLASS required username="..." password="...";`. */
  readonly 'sasl.jaas.config'?: PlainClientSettingOptions['sasl.jaas.config']
  /** Amazon's `IAMOAuthBearerLoginCallbackHandler` selects IAM authentication for MSK. No Java class is loaded. */
  readonly saslLoginCallbackHandlerClass?: PlainClientSettingOptions['saslLoginCallbackHandlerClass']
  /** Kafka's name for `saslLoginCallbackHandlerClass`. Amazon's `IAMOAuthBearerLoginCallbackHandler` selects IAM authentication for MSK. No Java class is loaded. */
  readonly 'sasl.login.callback.handler.class'?: PlainClientSettingOptions['sasl.login.callback.handler.class']
  /** The same as `sasl.login.callback.handler.class`. */
  readonly saslClientCallbackHandlerClass?: PlainClientSettingOptions['saslClientCallbackHandlerClass']
  /** Kafka's name for `saslClientCallbackHandlerClass`. The same as `sasl.login.callback.handler.class`. */
  readonly 'sasl.client.callback.handler.class'?: PlainClientSettingOptions['sasl.client.callback.handler.class']
  /** The Kerberos service name of the brokers, often `kafka`. */
  readonly saslKerberosServiceName?: PlainClientSettingOptions['saslKerberosServiceName']
  /** Kafka's name for `saslKerberosServiceName`. The Kerberos service name of the brokers, often `kafka`. */
  readonly 'sasl.kerberos.service.name'?: PlainClientSettingOptions['sasl.kerberos.service.name']
  /** The token endpoint of the identity provider, or a file that contains the token (`file:///...`). */
  readonly saslOauthbearerTokenEndpointUrl?: PlainClientSettingOptions['saslOauthbearerTokenEndpointUrl']
  /** Kafka's name for `saslOauthbearerTokenEndpointUrl`. The token endpoint of the identity provider, or a file that contains the token (`file:///...`). */
  readonly 'sasl.oauthbearer.token.endpoint.url'?: PlainClientSettingOptions['sasl.oauthbearer.token.endpoint.url']
  /** How to obtain tokens: `ClientCredentialsJwtRetriever`, `JwtBearerJwtRetriever` (with an assertion) or `FileJwtRetriever`. */
  readonly saslOauthbearerJwtRetrieverClass?: PlainClientSettingOptions['saslOauthbearerJwtRetrieverClass']
  /** Kafka's name for `saslOauthbearerJwtRetrieverClass`. How to obtain tokens: `ClientCredentialsJwtRetriever`, `JwtBearerJwtRetriever` (with an assertion) or `FileJwtRetriever`. */
  readonly 'sasl.oauthbearer.jwt.retriever.class'?: PlainClientSettingOptions['sasl.oauthbearer.jwt.retriever.class']
  /** The OAuth client id for token requests. */
  readonly saslOauthbearerClientCredentialsClientId?: PlainClientSettingOptions['saslOauthbearerClientCredentialsClientId']
  /** Kafka's name for `saslOauthbearerClientCredentialsClientId`. The OAuth client id for token requests. */
  readonly 'sasl.oauthbearer.client.credentials.client.id'?: PlainClientSettingOptions['sasl.oauthbearer.client.credentials.client.id']
  /** The OAuth client secret for token requests. */
  readonly saslOauthbearerClientCredentialsClientSecret?: PlainClientSettingOptions['saslOauthbearerClientCredentialsClientSecret']
  /** Kafka's name for `saslOauthbearerClientCredentialsClientSecret`. The OAuth client secret for token requests. */
  readonly 'sasl.oauthbearer.client.credentials.client.secret'?: PlainClientSettingOptions['sasl.oauthbearer.client.credentials.client.secret']
  /** The PEM file with the private key that signs assertions. */
  readonly saslOauthbearerAssertionPrivateKeyFile?: PlainClientSettingOptions['saslOauthbearerAssertionPrivateKeyFile']
  /** Kafka's name for `saslOauthbearerAssertionPrivateKeyFile`. The PEM file with the private key that signs assertions. */
  readonly 'sasl.oauthbearer.assertion.private.key.file'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.private.key.file']
  /** The passphrase of the private key that signs assertions. */
  readonly saslOauthbearerAssertionPrivateKeyPassphrase?: PlainClientSettingOptions['saslOauthbearerAssertionPrivateKeyPassphrase']
  /** Kafka's name for `saslOauthbearerAssertionPrivateKeyPassphrase`. The passphrase of the private key that signs assertions. */
  readonly 'sasl.oauthbearer.assertion.private.key.passphrase'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.private.key.passphrase']
  /** The signature algorithm of assertions. Default: `RS256`. */
  readonly saslOauthbearerAssertionAlgorithm?: PlainClientSettingOptions['saslOauthbearerAssertionAlgorithm']
  /** Kafka's name for `saslOauthbearerAssertionAlgorithm`. The signature algorithm of assertions. */
  readonly 'sasl.oauthbearer.assertion.algorithm'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.algorithm']
  /** The issuer claim of assertions. */
  readonly saslOauthbearerAssertionClaimIss?: PlainClientSettingOptions['saslOauthbearerAssertionClaimIss']
  /** Kafka's name for `saslOauthbearerAssertionClaimIss`. The issuer claim of assertions. */
  readonly 'sasl.oauthbearer.assertion.claim.iss'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.iss']
  /** The subject claim of assertions. */
  readonly saslOauthbearerAssertionClaimSub?: PlainClientSettingOptions['saslOauthbearerAssertionClaimSub']
  /** Kafka's name for `saslOauthbearerAssertionClaimSub`. The subject claim of assertions. */
  readonly 'sasl.oauthbearer.assertion.claim.sub'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.sub']
  /** The audience claim of assertions, which names the identity provider. */
  readonly saslOauthbearerAssertionClaimAud?: PlainClientSettingOptions['saslOauthbearerAssertionClaimAud']
  /** Kafka's name for `saslOauthbearerAssertionClaimAud`. The audience claim of assertions, which names the identity provider. */
  readonly 'sasl.oauthbearer.assertion.claim.aud'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.aud']
  /** The lifetime of an assertion. Default: `300`. */
  readonly saslOauthbearerAssertionClaimExpSeconds?: PlainClientSettingOptions['saslOauthbearerAssertionClaimExpSeconds']
  /** Kafka's name for `saslOauthbearerAssertionClaimExpSeconds`. The lifetime of an assertion. */
  readonly 'sasl.oauthbearer.assertion.claim.exp.seconds'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.exp.seconds']
  /** How far to backdate the start of an assertion, to allow for clock skew. Default: `60`. */
  readonly saslOauthbearerAssertionClaimNbfSeconds?: PlainClientSettingOptions['saslOauthbearerAssertionClaimNbfSeconds']
  /** Kafka's name for `saslOauthbearerAssertionClaimNbfSeconds`. How far to backdate the start of an assertion, to allow for clock skew. */
  readonly 'sasl.oauthbearer.assertion.claim.nbf.seconds'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.nbf.seconds']
  /** Add a unique id to each assertion. Default: `false`. */
  readonly saslOauthbearerAssertionClaimJtiInclude?: PlainClientSettingOptions['saslOauthbearerAssertionClaimJtiInclude']
  /** Kafka's name for `saslOauthbearerAssertionClaimJtiInclude`. Add a unique id to each assertion. */
  readonly 'sasl.oauthbearer.assertion.claim.jti.include'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.claim.jti.include']
  /** A JSON file with additional assertion fields: `{ "header": {...}, "payload": {...} }`. */
  readonly saslOauthbearerAssertionTemplateFile?: PlainClientSettingOptions['saslOauthbearerAssertionTemplateFile']
  /** Kafka's name for `saslOauthbearerAssertionTemplateFile`. A JSON file with additional assertion fields: `{ "header": {...}, "payload": {...} }`. */
  readonly 'sasl.oauthbearer.assertion.template.file'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.template.file']
  /** A file with an assertion that is already signed. */
  readonly saslOauthbearerAssertionFile?: PlainClientSettingOptions['saslOauthbearerAssertionFile']
  /** Kafka's name for `saslOauthbearerAssertionFile`. A file with an assertion that is already signed. */
  readonly 'sasl.oauthbearer.assertion.file'?: PlainClientSettingOptions['sasl.oauthbearer.assertion.file']
  /** The scope to request for tokens. */
  readonly saslOauthbearerScope?: PlainClientSettingOptions['saslOauthbearerScope']
  /** Kafka's name for `saslOauthbearerScope`. The scope to request for tokens. */
  readonly 'sasl.oauthbearer.scope'?: PlainClientSettingOptions['sasl.oauthbearer.scope']
  /** URL-encode the client id and secret, as RFC 6749 requires. Default: `false`. */
  readonly saslOauthbearerHeaderUrlencode?: PlainClientSettingOptions['saslOauthbearerHeaderUrlencode']
  /** Kafka's name for `saslOauthbearerHeaderUrlencode`. URL-encode the client id and secret, as RFC 6749 requires. */
  readonly 'sasl.oauthbearer.header.urlencode'?: PlainClientSettingOptions['sasl.oauthbearer.header.urlencode']
  /** How long to wait for a token; 10 seconds if not set. In milliseconds. */
  readonly saslLoginReadTimeoutMs?: PlainClientSettingOptions['saslLoginReadTimeoutMs']
  /** Kafka's name for `saslLoginReadTimeoutMs`. How long to wait for a token; 10 seconds if not set. */
  readonly 'sasl.login.read.timeout.ms'?: PlainClientSettingOptions['sasl.login.read.timeout.ms']
  /** The file with the certificates of the trusted certificate authorities. */
  readonly sslTruststoreLocation?: PlainClientSettingOptions['sslTruststoreLocation']
  /** Kafka's name for `sslTruststoreLocation`. The file with the certificates of the trusted certificate authorities. */
  readonly 'ssl.truststore.location'?: PlainClientSettingOptions['ssl.truststore.location']
  /** The password of a JKS or PKCS #12 trust store. */
  readonly sslTruststorePassword?: PlainClientSettingOptions['sslTruststorePassword']
  /** Kafka's name for `sslTruststorePassword`. The password of a JKS or PKCS #12 trust store. */
  readonly 'ssl.truststore.password'?: PlainClientSettingOptions['ssl.truststore.password']
  /** The trusted certificates in PEM. Without these or a trust store, the well-known public authorities are trusted. */
  readonly sslTruststoreCertificates?: PlainClientSettingOptions['sslTruststoreCertificates']
  /** Kafka's name for `sslTruststoreCertificates`. The trusted certificates in PEM. Without these or a trust store, the well-known public authorities are trusted. */
  readonly 'ssl.truststore.certificates'?: PlainClientSettingOptions['ssl.truststore.certificates']
  /** The file with the client certificate and its private key. */
  readonly sslKeystoreLocation?: PlainClientSettingOptions['sslKeystoreLocation']
  /** Kafka's name for `sslKeystoreLocation`. The file with the client certificate and its private key. */
  readonly 'ssl.keystore.location'?: PlainClientSettingOptions['ssl.keystore.location']
  /** The password of a JKS or PKCS #12 key store. */
  readonly sslKeystorePassword?: PlainClientSettingOptions['sslKeystorePassword']
  /** Kafka's name for `sslKeystorePassword`. The password of a JKS or PKCS #12 key store. */
  readonly 'ssl.keystore.password'?: PlainClientSettingOptions['ssl.keystore.password']
  /** The client certificate chain in PEM. */
  readonly sslKeystoreCertificateChain?: PlainClientSettingOptions['sslKeystoreCertificateChain']
  /** Kafka's name for `sslKeystoreCertificateChain`. The client certificate chain in PEM. */
  readonly 'ssl.keystore.certificate.chain'?: PlainClientSettingOptions['ssl.keystore.certificate.chain']
  /** The private key of the client certificate in PEM. */
  readonly sslKeystoreKey?: PlainClientSettingOptions['sslKeystoreKey']
  /** Kafka's name for `sslKeystoreKey`. The private key of the client certificate in PEM. */
  readonly 'ssl.keystore.key'?: PlainClientSettingOptions['ssl.keystore.key']
  /** The password of the private key. */
  readonly sslKeyPassword?: PlainClientSettingOptions['sslKeyPassword']
  /** Kafka's name for `sslKeyPassword`. The password of the private key. */
  readonly 'ssl.key.password'?: PlainClientSettingOptions['ssl.key.password']
  /** Verify that the certificate of a broker matches its host name. Default: `https`. */
  readonly sslEndpointIdentificationAlgorithm?: PlainClientSettingOptions['sslEndpointIdentificationAlgorithm']
  /** Kafka's name for `sslEndpointIdentificationAlgorithm`. Verify that the certificate of a broker matches its host name. */
  readonly 'ssl.endpoint.identification.algorithm'?: PlainClientSettingOptions['ssl.endpoint.identification.algorithm']
  /** The TLS versions to allow. Default: `TLSv1.2`, `TLSv1.3`. */
  readonly sslEnabledProtocols?: PlainClientSettingOptions['sslEnabledProtocols']
  /** Kafka's name for `sslEnabledProtocols`. The TLS versions to allow. */
  readonly 'ssl.enabled.protocols'?: PlainClientSettingOptions['ssl.enabled.protocols']
  /** The cipher suites to allow, by their Java or OpenSSL names. */
  readonly sslCipherSuites?: PlainClientSettingOptions['sslCipherSuites']
  /** Kafka's name for `sslCipherSuites`. The cipher suites to allow, by their Java or OpenSSL names. */
  readonly 'ssl.cipher.suites'?: PlainClientSettingOptions['ssl.cipher.suites']
}

type PlainProducerSettingOptions = OptionsOf<typeof producerSettings>

export type ProducerSettingOptions = {
  /** Wait for all in-sync replicas (all, -1), for the leader only (1), or for no acknowledgement (0). Default: `all`. */
  readonly acks?: PlainProducerSettingOptions['acks']
  /** Send a partition's batch once it reaches this many bytes. The records of one call may form a larger batch. In bytes. Default: `16384`. */
  readonly batchSize?: PlainProducerSettingOptions['batchSize']
  /** Kafka's name for `batchSize`. Send a partition's batch once it reaches this many bytes. The records of one call may form a larger batch. */
  readonly 'batch.size'?: PlainProducerSettingOptions['batch.size']
  /** How long to wait for more records before sending a batch that is not full. In milliseconds. Default: `5`. */
  readonly lingerMs?: PlainProducerSettingOptions['lingerMs']
  /** Kafka's name for `lingerMs`. How long to wait for more records before sending a batch that is not full. */
  readonly 'linger.ms'?: PlainProducerSettingOptions['linger.ms']
  /** The maximum bytes of unacknowledged records to hold. In bytes. Default: `33554432`. */
  readonly bufferMemory?: PlainProducerSettingOptions['bufferMemory']
  /** Kafka's name for `bufferMemory`. The maximum bytes of unacknowledged records to hold. */
  readonly 'buffer.memory'?: PlainProducerSettingOptions['buffer.memory']
  /** How long a send may wait for buffer memory or metadata before it fails. In milliseconds. Default: `60000`. */
  readonly maxBlockMs?: PlainProducerSettingOptions['maxBlockMs']
  /** Kafka's name for `maxBlockMs`. How long a send may wait for buffer memory or metadata before it fails. */
  readonly 'max.block.ms'?: PlainProducerSettingOptions['max.block.ms']
  /** The maximum size of a request in bytes. A larger record is rejected. In bytes. Default: `1048576`. */
  readonly maxRequestSize?: PlainProducerSettingOptions['maxRequestSize']
  /** Kafka's name for `maxRequestSize`. The maximum size of a request in bytes. A larger record is rejected. */
  readonly 'max.request.size'?: PlainProducerSettingOptions['max.request.size']
  /** Fail a record that is not acknowledged within this time, including retries. In milliseconds. Default: `120000`. */
  readonly deliveryTimeoutMs?: PlainProducerSettingOptions['deliveryTimeoutMs']
  /** Kafka's name for `deliveryTimeoutMs`. Fail a record that is not acknowledged within this time, including retries. */
  readonly 'delivery.timeout.ms'?: PlainProducerSettingOptions['delivery.timeout.ms']
  /** How long to wait for the response to a request. In milliseconds. Default: `30000`. */
  readonly requestTimeoutMs?: PlainProducerSettingOptions['requestTimeoutMs']
  /** Kafka's name for `requestTimeoutMs`. How long to wait for the response to a request. */
  readonly 'request.timeout.ms'?: PlainProducerSettingOptions['request.timeout.ms']
  /** The maximum number of retries of a batch, within the delivery timeout. Default: `2147483647`. */
  readonly retries?: PlainProducerSettingOptions['retries']
  /** The backoff after a first failure. It doubles with each further failure. In milliseconds. Default: `100`. */
  readonly retryBackoffMs?: PlainProducerSettingOptions['retryBackoffMs']
  /** Kafka's name for `retryBackoffMs`. The backoff after a first failure. It doubles with each further failure. */
  readonly 'retry.backoff.ms'?: PlainProducerSettingOptions['retry.backoff.ms']
  /** The maximum backoff between two attempts. In milliseconds. Default: `1000`. */
  readonly retryBackoffMaxMs?: PlainProducerSettingOptions['retryBackoffMaxMs']
  /** Kafka's name for `retryBackoffMaxMs`. The maximum backoff between two attempts. */
  readonly 'retry.backoff.max.ms'?: PlainProducerSettingOptions['retry.backoff.max.ms']
  /** The maximum number of requests in flight to one broker. Default: `5`. */
  readonly maxInFlightRequestsPerConnection?: PlainProducerSettingOptions['maxInFlightRequestsPerConnection']
  /** Kafka's name for `maxInFlightRequestsPerConnection`. The maximum number of requests in flight to one broker. */
  readonly 'max.in.flight.requests.per.connection'?: PlainProducerSettingOptions['max.in.flight.requests.per.connection']
  /** Let the broker discard duplicate batches and preserve their order across retries. Default: `true`. */
  readonly enableIdempotence?: PlainProducerSettingOptions['enableIdempotence']
  /** Kafka's name for `enableIdempotence`. Let the broker discard duplicate batches and preserve their order across retries. */
  readonly 'enable.idempotence'?: PlainProducerSettingOptions['enable.idempotence']
  /** Compress batches with this codec. Default: `none`. */
  readonly compressionType?: PlainProducerSettingOptions['compressionType']
  /** Kafka's name for `compressionType`. Compress batches with this codec. */
  readonly 'compression.type'?: PlainProducerSettingOptions['compression.type']
  /** The gzip level, from fastest (1) to smallest (9); -1 uses the default of the codec. Default: `-1`. */
  readonly compressionGzipLevel?: PlainProducerSettingOptions['compressionGzipLevel']
  /** Kafka's name for `compressionGzipLevel`. The gzip level, from fastest (1) to smallest (9); -1 uses the default of the codec. */
  readonly 'compression.gzip.level'?: PlainProducerSettingOptions['compression.gzip.level']
  /** Has no effect, because the lz4 codec has one level. Any other value logs a warning. Default: `9`. */
  readonly compressionLz4Level?: PlainProducerSettingOptions['compressionLz4Level']
  /** Kafka's name for `compressionLz4Level`. Has no effect, because the lz4 codec has one level. Any other value logs a warning. */
  readonly 'compression.lz4.level'?: PlainProducerSettingOptions['compression.lz4.level']
  /** The zstd level, from fastest (negative) to smallest (22). Default: `3`. */
  readonly compressionZstdLevel?: PlainProducerSettingOptions['compressionZstdLevel']
  /** Kafka's name for `compressionZstdLevel`. The zstd level, from fastest (negative) to smallest (22). */
  readonly 'compression.zstd.level'?: PlainProducerSettingOptions['compression.zstd.level']
  /** Send more of the records without a key to partitions on faster brokers. Default: `true`. */
  readonly partitionerAdaptivePartitioningEnable?: PlainProducerSettingOptions['partitionerAdaptivePartitioningEnable']
  /** Kafka's name for `partitionerAdaptivePartitioningEnable`. Send more of the records without a key to partitions on faster brokers. */
  readonly 'partitioner.adaptive.partitioning.enable'?: PlainProducerSettingOptions['partitioner.adaptive.partitioning.enable']
  /** Avoid partitions whose broker has accepted nothing for this long; 0 disables the check. In milliseconds. Default: `0`. */
  readonly partitionerAvailabilityTimeoutMs?: PlainProducerSettingOptions['partitionerAvailabilityTimeoutMs']
  /** Kafka's name for `partitionerAvailabilityTimeoutMs`. Avoid partitions whose broker has accepted nothing for this long; 0 disables the check. */
  readonly 'partitioner.availability.timeout.ms'?: PlainProducerSettingOptions['partitioner.availability.timeout.ms']
  /** Choose partitions as if no record had a key. Default: `false`. */
  readonly partitionerIgnoreKeys?: PlainProducerSettingOptions['partitionerIgnoreKeys']
  /** Kafka's name for `partitionerIgnoreKeys`. Choose partitions as if no record had a key. */
  readonly 'partitioner.ignore.keys'?: PlainProducerSettingOptions['partitioner.ignore.keys']
  /** Send records without a key only to leaders in `client.rack`, if it has any. This saves traffic between zones. Default: `false`. */
  readonly partitionerRackAware?: PlainProducerSettingOptions['partitionerRackAware']
  /** Kafka's name for `partitionerRackAware`. Send records without a key only to leaders in `client.rack`, if it has any. This saves traffic between zones. */
  readonly 'partitioner.rack.aware'?: PlainProducerSettingOptions['partitioner.rack.aware']
  /** The rack of this producer, for `partitioner.rack.aware`. */
  readonly clientRack?: PlainProducerSettingOptions['clientRack']
  /** Kafka's name for `clientRack`. The rack of this producer, for `partitioner.rack.aware`. */
  readonly 'client.rack'?: PlainProducerSettingOptions['client.rack']
  /** Make the producer transactional, and fence other producers with the same id. */
  readonly transactionalId?: PlainProducerSettingOptions['transactionalId']
  /** Kafka's name for `transactionalId`. Make the producer transactional, and fence other producers with the same id. */
  readonly 'transactional.id'?: PlainProducerSettingOptions['transactional.id']
  /** The coordinator aborts a transaction that stays open for longer than this. In milliseconds. Default: `60000`. */
  readonly transactionTimeoutMs?: PlainProducerSettingOptions['transactionTimeoutMs']
  /** Kafka's name for `transactionTimeoutMs`. The coordinator aborts a transaction that stays open for longer than this. */
  readonly 'transaction.timeout.ms'?: PlainProducerSettingOptions['transaction.timeout.ms']
  /** Stop refreshing the metadata of a topic that nothing was sent to for this long. In milliseconds. Default: `300000`. */
  readonly metadataMaxIdleMs?: PlainProducerSettingOptions['metadataMaxIdleMs']
  /** Kafka's name for `metadataMaxIdleMs`. Stop refreshing the metadata of a topic that nothing was sent to for this long. */
  readonly 'metadata.max.idle.ms'?: PlainProducerSettingOptions['metadata.max.idle.ms']
}

type PlainConsumerSettingOptions = OptionsOf<typeof consumerSettings>

export type ConsumerSettingOptions = {
  /** The consumer group to join and to commit offsets to. */
  readonly groupId?: PlainConsumerSettingOptions['groupId']
  /** Kafka's name for `groupId`. The consumer group to join and to commit offsets to. */
  readonly 'group.id'?: PlainConsumerSettingOptions['group.id']
  /** A static member id, which keeps the assignment across a restart shorter than the session timeout. */
  readonly groupInstanceId?: PlainConsumerSettingOptions['groupInstanceId']
  /** Kafka's name for `groupInstanceId`. A static member id, which keeps the assignment across a restart shorter than the session timeout. */
  readonly 'group.instance.id'?: PlainConsumerSettingOptions['group.instance.id']
  /** Whether a group member (classic) or the coordinator (consumer, KIP-848) assigns partitions. Default: `classic`. */
  readonly groupProtocol?: PlainConsumerSettingOptions['groupProtocol']
  /** Kafka's name for `groupProtocol`. Whether a group member (classic) or the coordinator (consumer, KIP-848) assigns partitions. */
  readonly 'group.protocol'?: PlainConsumerSettingOptions['group.protocol']
  /** The assignor that the coordinator uses with `group.protocol=consumer`. */
  readonly groupRemoteAssignor?: PlainConsumerSettingOptions['groupRemoteAssignor']
  /** Kafka's name for `groupRemoteAssignor`. The assignor that the coordinator uses with `group.protocol=consumer`. */
  readonly 'group.remote.assignor'?: PlainConsumerSettingOptions['group.remote.assignor']
  /** The assignors in order of preference. The group uses one that all members support. Default: `range`, `cooperative-sticky`. */
  readonly partitionAssignmentStrategy?: PlainConsumerSettingOptions['partitionAssignmentStrategy']
  /** Kafka's name for `partitionAssignmentStrategy`. The assignors in order of preference. The group uses one that all members support. */
  readonly 'partition.assignment.strategy'?: PlainConsumerSettingOptions['partition.assignment.strategy']
  /** The coordinator removes a member after this long without a heartbeat. With `group.protocol=consumer`, the broker sets it. In milliseconds. Default: `45000`. */
  readonly sessionTimeoutMs?: PlainConsumerSettingOptions['sessionTimeoutMs']
  /** Kafka's name for `sessionTimeoutMs`. The coordinator removes a member after this long without a heartbeat. With `group.protocol=consumer`, the broker sets it. */
  readonly 'session.timeout.ms'?: PlainConsumerSettingOptions['session.timeout.ms']
  /** How often to send a heartbeat to the coordinator. In milliseconds. Default: `3000`. */
  readonly heartbeatIntervalMs?: PlainConsumerSettingOptions['heartbeatIntervalMs']
  /** Kafka's name for `heartbeatIntervalMs`. How often to send a heartbeat to the coordinator. */
  readonly 'heartbeat.interval.ms'?: PlainConsumerSettingOptions['heartbeat.interval.ms']
  /** Leave the group if processing takes longer than this, so that other members can take over the partitions. In milliseconds. Default: `300000`. */
  readonly maxPollIntervalMs?: PlainConsumerSettingOptions['maxPollIntervalMs']
  /** Kafka's name for `maxPollIntervalMs`. Leave the group if processing takes longer than this, so that other members can take over the partitions. */
  readonly 'max.poll.interval.ms'?: PlainConsumerSettingOptions['max.poll.interval.ms']
  /** Return at most this many records from `poll`, and move on to another partition after this many. `batches` is not limited. Default: `500`. */
  readonly maxPollRecords?: PlainConsumerSettingOptions['maxPollRecords']
  /** Kafka's name for `maxPollRecords`. Return at most this many records from `poll`, and move on to another partition after this many. `batches` is not limited. */
  readonly 'max.poll.records'?: PlainConsumerSettingOptions['max.poll.records']
  /** Commit the offsets of processed records periodically and before partitions are revoked. Default: `true`. */
  readonly enableAutoCommit?: PlainConsumerSettingOptions['enableAutoCommit']
  /** Kafka's name for `enableAutoCommit`. Commit the offsets of processed records periodically and before partitions are revoked. */
  readonly 'enable.auto.commit'?: PlainConsumerSettingOptions['enable.auto.commit']
  /** How often to auto-commit. In milliseconds. Default: `5000`. */
  readonly autoCommitIntervalMs?: PlainConsumerSettingOptions['autoCommitIntervalMs']
  /** Kafka's name for `autoCommitIntervalMs`. How often to auto-commit. */
  readonly 'auto.commit.interval.ms'?: PlainConsumerSettingOptions['auto.commit.interval.ms']
  /** Where to start if the group has no committed offset or the offset is out of range. Default: `latest`. With `safe-v1`: `earliest`. */
  readonly autoOffsetReset?: PlainConsumerSettingOptions['autoOffsetReset']
  /** Kafka's name for `autoOffsetReset`. Where to start if the group has no committed offset or the offset is out of range. */
  readonly 'auto.offset.reset'?: PlainConsumerSettingOptions['auto.offset.reset']
  /** Whether to read transactional records immediately or only after they are committed. Default: `read_uncommitted`. With `safe-v1`: `read_committed`. */
  readonly isolationLevel?: PlainConsumerSettingOptions['isolationLevel']
  /** Kafka's name for `isolationLevel`. Whether to read transactional records immediately or only after they are committed. */
  readonly 'isolation.level'?: PlainConsumerSettingOptions['isolation.level']
  /** The broker delays a fetch response until it has this many bytes. In bytes. Default: `1`. */
  readonly fetchMinBytes?: PlainConsumerSettingOptions['fetchMinBytes']
  /** Kafka's name for `fetchMinBytes`. The broker delays a fetch response until it has this many bytes. */
  readonly 'fetch.min.bytes'?: PlainConsumerSettingOptions['fetch.min.bytes']
  /** The maximum bytes per fetch response, and the maximum bytes buffered for reading. One request asks for at most 8 MB, unless max.partition.fetch.bytes or fetch.min.bytes needs more. In bytes. Default: `52428800`. */
  readonly fetchMaxBytes?: PlainConsumerSettingOptions['fetchMaxBytes']
  /** Kafka's name for `fetchMaxBytes`. The maximum bytes per fetch response, and the maximum bytes buffered for reading. One request asks for at most 8 MB, unless max.partition.fetch.bytes or fetch.min.bytes needs more. */
  readonly 'fetch.max.bytes'?: PlainConsumerSettingOptions['fetch.max.bytes']
  /** How long the broker may wait for `fetch.min.bytes`. In milliseconds. Default: `500`. */
  readonly fetchMaxWaitMs?: PlainConsumerSettingOptions['fetchMaxWaitMs']
  /** Kafka's name for `fetchMaxWaitMs`. How long the broker may wait for `fetch.min.bytes`. */
  readonly 'fetch.max.wait.ms'?: PlainConsumerSettingOptions['fetch.max.wait.ms']
  /** The maximum bytes per partition in a fetch response. In bytes. Default: `1048576`. */
  readonly maxPartitionFetchBytes?: PlainConsumerSettingOptions['maxPartitionFetchBytes']
  /** Kafka's name for `maxPartitionFetchBytes`. The maximum bytes per partition in a fetch response. */
  readonly 'max.partition.fetch.bytes'?: PlainConsumerSettingOptions['max.partition.fetch.bytes']
  /** Verify the checksum of each batch. Default: `true`. */
  readonly checkCrcs?: PlainConsumerSettingOptions['checkCrcs']
  /** Kafka's name for `checkCrcs`. Verify the checksum of each batch. */
  readonly 'check.crcs'?: PlainConsumerSettingOptions['check.crcs']
  /** The rack of this client, for fetching from a nearby replica and for rack-aware assignment. */
  readonly clientRack?: PlainConsumerSettingOptions['clientRack']
  /** Kafka's name for `clientRack`. The rack of this client, for fetching from a nearby replica and for rack-aware assignment. */
  readonly 'client.rack'?: PlainConsumerSettingOptions['client.rack']
  /** Let the broker create a subscribed topic that does not exist. Default: `true`. */
  readonly allowAutoCreateTopics?: PlainConsumerSettingOptions['allowAutoCreateTopics']
  /** Kafka's name for `allowAutoCreateTopics`. Let the broker create a subscribed topic that does not exist. */
  readonly 'allow.auto.create.topics'?: PlainConsumerSettingOptions['allow.auto.create.topics']
  /** Exclude internal topics from pattern subscriptions. With `group.protocol=consumer`, the broker decides. Default: `true`. */
  readonly excludeInternalTopics?: PlainConsumerSettingOptions['excludeInternalTopics']
  /** Kafka's name for `excludeInternalTopics`. Exclude internal topics from pattern subscriptions. With `group.protocol=consumer`, the broker decides. */
  readonly 'exclude.internal.topics'?: PlainConsumerSettingOptions['exclude.internal.topics']
  /** The timeout of commits and offset lookups. In milliseconds. Default: `60000`. */
  readonly defaultApiTimeoutMs?: PlainConsumerSettingOptions['defaultApiTimeoutMs']
  /** Kafka's name for `defaultApiTimeoutMs`. The timeout of commits and offset lookups. */
  readonly 'default.api.timeout.ms'?: PlainConsumerSettingOptions['default.api.timeout.ms']
  /** Look for new topics and partitions, and for a nearer replica, at least this often. In milliseconds. Default: `300000`. */
  readonly metadataMaxAgeMs?: PlainConsumerSettingOptions['metadataMaxAgeMs']
  /** Kafka's name for `metadataMaxAgeMs`. Look for new topics and partitions, and for a nearer replica, at least this often. */
  readonly 'metadata.max.age.ms'?: PlainConsumerSettingOptions['metadata.max.age.ms']
}

type PlainShareSettingOptions = OptionsOf<typeof shareConsumerSettings>

export type ShareSettingOptions = {
  /** The share group to join. Required. */
  readonly groupId?: PlainShareSettingOptions['groupId']
  /** Kafka's name for `groupId`. The share group to join. Required. */
  readonly 'group.id'?: PlainShareSettingOptions['group.id']
  /** Accept a record when the application requests the next one (implicit), or only when it calls `accept` (explicit). Default: `implicit`. */
  readonly shareAcknowledgementMode?: PlainShareSettingOptions['shareAcknowledgementMode']
  /** Kafka's name for `shareAcknowledgementMode`. Accept a record when the application requests the next one (implicit), or only when it calls `accept` (explicit). */
  readonly 'share.acknowledgement.mode'?: PlainShareSettingOptions['share.acknowledgement.mode']
  /** Acquire whole record batches, which may exceed `max.poll.records`, or respect that limit (Kafka 4.2 and later). Default: `batch_optimized`. */
  readonly shareAcquireMode?: PlainShareSettingOptions['shareAcquireMode']
  /** Kafka's name for `shareAcquireMode`. Acquire whole record batches, which may exceed `max.poll.records`, or respect that limit (Kafka 4.2 and later). */
  readonly 'share.acquire.mode'?: PlainShareSettingOptions['share.acquire.mode']
  /** Renew the locks of unacknowledged records, for up to `max.poll.interval.ms`. Default: `true`. */
  readonly shareAutoRenew?: PlainShareSettingOptions['shareAutoRenew']
  /** Kafka's name for `shareAutoRenew`. Renew the locks of unacknowledged records, for up to `max.poll.interval.ms`. */
  readonly 'share.auto.renew'?: PlainShareSettingOptions['share.auto.renew']
  /** Let `run` with `eachRecord` acquire more records than it has free slots. That is faster for very short jobs. Default: `true`. With `safe-v2`: `false`. */
  readonly sharePrefetch?: PlainShareSettingOptions['sharePrefetch']
  /** Kafka's name for `sharePrefetch`. Let `run` with `eachRecord` acquire more records than it has free slots. That is faster for very short jobs. */
  readonly 'share.prefetch'?: PlainShareSettingOptions['share.prefetch']
  /** Acquire this many records from a broker at a time. Default: `500`. */
  readonly maxPollRecords?: PlainShareSettingOptions['maxPollRecords']
  /** Kafka's name for `maxPollRecords`. Acquire this many records from a broker at a time. */
  readonly 'max.poll.records'?: PlainShareSettingOptions['max.poll.records']
  /** Release all records and leave the group if the application makes no progress for this long. In milliseconds. Default: `300000`. */
  readonly maxPollIntervalMs?: PlainShareSettingOptions['maxPollIntervalMs']
  /** Kafka's name for `maxPollIntervalMs`. Release all records and leave the group if the application makes no progress for this long. */
  readonly 'max.poll.interval.ms'?: PlainShareSettingOptions['max.poll.interval.ms']
  /** The broker delays a fetch response until it has this many bytes. In bytes. Default: `1`. */
  readonly fetchMinBytes?: PlainShareSettingOptions['fetchMinBytes']
  /** Kafka's name for `fetchMinBytes`. The broker delays a fetch response until it has this many bytes. */
  readonly 'fetch.min.bytes'?: PlainShareSettingOptions['fetch.min.bytes']
  /** The maximum bytes per fetch response. In bytes. Default: `52428800`. */
  readonly fetchMaxBytes?: PlainShareSettingOptions['fetchMaxBytes']
  /** Kafka's name for `fetchMaxBytes`. The maximum bytes per fetch response. */
  readonly 'fetch.max.bytes'?: PlainShareSettingOptions['fetch.max.bytes']
  /** How long the broker may wait for `fetch.min.bytes`. In milliseconds. Default: `500`. */
  readonly fetchMaxWaitMs?: PlainShareSettingOptions['fetchMaxWaitMs']
  /** Kafka's name for `fetchMaxWaitMs`. How long the broker may wait for `fetch.min.bytes`. */
  readonly 'fetch.max.wait.ms'?: PlainShareSettingOptions['fetch.max.wait.ms']
  /** Verify the checksum of each batch. Default: `true`. */
  readonly checkCrcs?: PlainShareSettingOptions['checkCrcs']
  /** Kafka's name for `checkCrcs`. Verify the checksum of each batch. */
  readonly 'check.crcs'?: PlainShareSettingOptions['check.crcs']
  /** The rack of this member, which is sent to the assignor of the group. */
  readonly clientRack?: PlainShareSettingOptions['clientRack']
  /** Kafka's name for `clientRack`. The rack of this member, which is sent to the assignor of the group. */
  readonly 'client.rack'?: PlainShareSettingOptions['client.rack']
  /** Let the broker create a subscribed topic that does not exist. Default: `true`. With `safe-v2`: `false`. */
  readonly allowAutoCreateTopics?: PlainShareSettingOptions['allowAutoCreateTopics']
  /** Kafka's name for `allowAutoCreateTopics`. Let the broker create a subscribed topic that does not exist. */
  readonly 'allow.auto.create.topics'?: PlainShareSettingOptions['allow.auto.create.topics']
}

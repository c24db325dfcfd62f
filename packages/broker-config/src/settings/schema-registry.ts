import { password, setting, string } from '@ottla/platform/config'

/**
 * Settings for the schema registry that the broker uses for topics with schema validation, such as
 * `confluent.value.schema.validation`.
 */
export const schemaRegistrySettings = {
  'confluent.schema.registry.url': setting(
    string().unset(),
    'read-only',
    'The comma-separated URLs of the schema registry for topics with schema validation. The default is the registry that runs with the broker. Apache Kafka does not have this setting.',
  ),
  'confluent.basic.auth.user.info': setting(
    password().unset(),
    'read-only',
    "The broker's credentials for the schema registry, as NAME:PASSWORD. Apache Kafka does not have this setting.",
  ),
  'confluent.ssl.truststore.location': setting(
    string().unset(),
    'read-only',
    'The PEM file with the CA certificates that verify the schema registry. Apache Kafka does not have this setting.',
  ),
}

import { password, setting, string } from '@ottla/platform/config'

/** Where the schemas are that `confluent.value.schema.validation` of a topic wants records to have. */
export const schemaRegistrySettings = {
  'confluent.schema.registry.url': setting(
    string().unset(),
    'read-only',
    'Addresses of the schema registry, separated by commas, for topics whose records have to carry schemas. By default the one that runs beside the broker. Apache Kafka does not have this setting.',
  ),
  'confluent.basic.auth.user.info': setting(
    password().unset(),
    'read-only',
    'How the broker logs in there, as NAME:PASSWORD. Apache Kafka does not have this setting.',
  ),
  'confluent.ssl.truststore.location': setting(
    string().unset(),
    'read-only',
    'Certificates in PEM of the authorities that vouch for the registry. Apache Kafka does not have this setting.',
  ),
}

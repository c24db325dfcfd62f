import { Command, Option } from 'commander'
import type { SchemaRegistryPlace } from 'ottla-schema-registry/run-schema-registry'
import type { ClusterAccess } from '../connection/cluster-access.ts'
import { serverOptions } from '../connection/server-options.ts'

/** `ottla schema-registry start`. The implementation is imported lazily, so that other commands start faster. */
export function schemaRegistryCommand(): Command {
  const registry = new Command('schema-registry').description('Run a Schema Registry.')
  serverOptions(registry.command('start'))
    .description('Start a registry for Avro, JSON and Protobuf schemas, and run until stopped.')
    .argument('[schema-registry.properties]', "Confluent's configuration file; options take precedence over it")
    .option('--listen <host:port>', 'the address to listen on', '127.0.0.1:8081')
    .option('--topic <topic>', 'the compacted topic that stores the schemas; created if missing', '_schemas')
    .option(
      '--fetch-schemas-from <host...>',
      'hosts from which URL references in JSON Schemas may be fetched; none by default',
    )
    .option('--group <group>', 'the group in which registries on the same topic elect their leader', 'schema-registry')
    .option('--advertise <host:port>', 'the address at which other registries reach this one; defaults to --listen')
    .option(
      '--users <file>',
      'a file of passwords and permissions, described in the README of packages/schema-registry; reloaded when it changes',
    )
    .option('--kafka-logins', 'let callers log in as Kafka users, with the permissions of their ACLs on topics')
    .option('--broker-acls', "derive permissions on subjects from the brokers' ACLs on topics")
    .option(
      '--token-keys <address>',
      'accept tokens signed with these keys: the JWKS URL of an identity provider, or a JWKS file',
    )
    .option('--token-issuer <issuer>', 'the required issuer of tokens')
    .option('--token-audience <audience...>', 'the accepted audiences of tokens')
    .option('--token-user-claim <claim>', 'the token claim that holds the user name; defaults to sub')
    .option(
      '--allow-origin <origin...>',
      'origins that browsers may call the registry from, such as https://ui.example, or *; none by default',
    )
    .option('--tls-certificate <file>', 'serve HTTPS with this PEM certificate; requires --tls-key')
    .option('--tls-key <file>', "the certificate's private key, in PEM format")
    .option('--tls-authority <file>', 'the CA certificates to trust when connecting to other registries, in PEM format')
    .addOption(
      new Option('--compat-profile <line>', "the major version of Confluent's registry whose responses to match")
        .choices(['7', '8'])
        .default('8'),
    )
    .addHelpText(
      'after',
      `
Confluent's clients and tools work unchanged. Several registries can share one topic: all of them serve reads, and they
forward writes to the leader.

Examples:
  ottla schema-registry start
  ottla schema-registry start -b broker.example:9092 --listen :8081 --advertise registry-1.example:8081`,
    )
    .action(async (file: string | undefined, options: ClusterAccess & SchemaRegistryPlace, command: Command) => {
      const isGiven = (name: string) => !['default', undefined].includes(command.getOptionValueSource(name))
      const { runSchemaRegistry } = await import('ottla-schema-registry/run-schema-registry')
      await runSchemaRegistry(options, { file, isGiven })
    })
  return registry
}

import { Command, Option } from 'commander'
import type { SchemaRegistryPlace } from 'ottla-schema-registry/run-schema-registry'
import { accessOptions, type ClusterAccess } from '../connection/cluster-access.ts'

/** `ottla schema-registry start`. What runs it is loaded only then: the other commands start faster without. */
export function schemaRegistryCommand(): Command {
  const registry = new Command('schema-registry').description('Run a Schema Registry.')
  accessOptions(registry.command('start'))
    .description('Start a registry of Avro, JSON and Protobuf schemas and run it until it is told to stop.')
    .argument('[schema-registry.properties]', "Confluent's configuration file; options go before it")
    .option('--listen <host:port>', 'where clients reach it', '127.0.0.1:8081')
    .option('--topic <topic>', 'the compacted topic that holds the schemas; made where there is none', '_schemas')
    .option('--fetch-schemas-from <host...>', 'hosts that JSON Schemas may refer to by address; none by default')
    .option(
      '--group <group>',
      'the group in which registries of one topic choose the one that writes',
      'schema-registry',
    )
    .option('--advertise <host:port>', 'where the other registries reach this one; by default what --listen says')
    .option(
      '--users <file>',
      'passwords and rights, as the README of packages/schema-registry tells; read again when it changes',
    )
    .option('--broker-acls', "give users the rights on subjects that the brokers' ACLs give them on topics")
    .option(
      '--token-keys <address>',
      'keys of an identity provider whose tokens let users in: its JWKS, or a file with it',
    )
    .option('--token-issuer <issuer>', 'who has to have made the tokens')
    .option('--token-audience <audience...>', 'for whom the tokens have to be made')
    .option('--token-user-claim <claim>', 'what names the user in a token; sub by default')
    .option(
      '--allow-origin <origin...>',
      'web pages that may call it, such as https://ui.example, or *; none by default',
    )
    .option('--tls-certificate <file>', 'speak HTTPS, with this certificate in PEM; --tls-key has its key')
    .option('--tls-key <file>', 'the key of the certificate, in PEM')
    .option('--tls-authority <file>', 'whom to trust when other registries are asked, in PEM')
    .addOption(
      new Option('--compat-profile <line>', "the line of Confluent's registry whose answers clients get")
        .choices(['7', '8'])
        .default('8'),
    )
    .addHelpText(
      'after',
      `
Confluent's clients and tools speak to it as they are. Several registries may run on one topic: each answers, and one of them
writes, which the others pass changes on to.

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

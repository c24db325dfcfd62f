import { Command, Option } from 'commander'
import { assignments, integerAtLeast } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions, withConfirmation } from '../prompts/confirm.ts'
import { includeOption, registryOptions } from '../schema/registry-option.ts'

const levels = 'BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE NONE'.split(' ')

/** `ottla schema` and its subcommands. The implementations are imported lazily, so that other commands start faster. */
export function schemaCommand(): Command {
  const schema = new Command('schema').description('Register, check, compare and inspect schemas in a schema registry.')
  const add = (name: string, description: string) => registryOptions(schema.command(name).description(description))
  const ofFiles = (name: string, description: string) =>
    add(name, description)
      .argument('[subject]', 'for example orders-value, for the values of the topic orders')
      .argument('[file]', 'an .avsc, .proto or .json file; referenced schemas are looked up in neighbouring files')
      .option('--folder <path>', "use all files in this directory instead; each file's name is its subject")
      .addOption(includeOption())
      .addOption(
        new Option('--type <type>', 'the schema type, if it cannot be detected from the file').choices([
          'avro',
          'json',
          'protobuf',
        ]),
      )
      .option(
        '--reference <name=subject[:version]>',
        'resolve a referenced name to this subject and version; can be repeated',
        assignments('--reference'),
      )

  ofFiles('register', 'Register schema files and the schemas that they reference.')
    .option('--normalize', 'treat semantically equivalent schemas as the same schema')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Examples:
  ottla schema register orders-value order.avsc
  ottla schema register --folder schemas             registers schemas/orders-value.avsc and the other files there`,
    )
    .action(async (subject, file, options) => {
      await (await import('../schema/register-schema.ts')).registerSchemas(subject, file, options)
    })

  ofFiles('check', 'Check schema files for compatibility without registering them.')
    .addOption(
      new Option(
        '--level <level>',
        'the compatibility level to check; defaults to the level set in the registry',
      ).choices(levels),
    )
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Exits with 1 if a schema is incompatible, so that the check can fail a build.

Examples:
  ottla schema check orders-value order.avsc
  ottla schema check --folder schemas -o json`,
    )
    .action(async (subject, file, options) => {
      await (await import('../schema/check-schema.ts')).checkSchemas(subject, file, options)
    })

  add('diff', 'Show the differences between two schemas, and which consumers they break.')
    .argument('<older>', 'a file, a subject for its latest version, or a subject and version such as orders-value:3')
    .argument('<newer>', 'a file or a subject, as for <older>')
    .addOption(includeOption())
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Examples:
  ottla schema diff orders-value order.avsc
  ottla schema diff orders-value:1 orders-value:2`,
    )
    .action(async (older, newer, options) => {
      await (await import('../schema/diff-schemas.ts')).diffSchemas(older, newer, options)
    })

  add('types', 'Generate TypeScript types for the values that the serdes of @ottla/serdes read and write.')
    .argument('<schemas...>', 'subjects, files and directories')
    .addOption(includeOption())
    .addOption(
      new Option('--longs <type>', 'the type of an Avro long, as in the longs option of the serde')
        .choices(['number', 'bigint'])
        .default('number'),
    )
    .option('--logical-types', 'for a serde with logicalTypes: Avro dates and timestamps are Date, decimals are string')
    .option('--out <file>', 'write the types to this file')
    .addOption(outputOption())
    .addHelpText(
      'after',
      '\nExamples:\n  ottla schema types orders-value --out src/order.ts\n  ottla schema types schemas > src/schemas.ts',
    )
    .action(async (schemas, options) => {
      await (await import('../schema/print-types.ts')).printTypes(schemas, options)
    })

  add('get', 'Print a schema in the format of a schema file.')
    .argument('[subject[:version]]', 'orders-value for the latest version, or orders-value:3')
    .option('--id <id>', 'get the schema with this id, regardless of subject', integerAtLeast('--id', 1))
    .addOption(
      new Option('-o, --output <format>', 'schema: only the schema; json, yaml: all fields')
        .choices(['schema', 'table', 'json', 'yaml', 'ndjson'])
        .default('schema'),
    )
    .addHelpText('after', '\nExamples:\n  ottla schema get orders-value > order.avsc\n  ottla schema get --id 7')
    .action(async (subject, options) => {
      await (await import('../schema/show-schemas.ts')).getSchema(subject, options)
    })

  add('list', 'List subjects with their latest versions, or the versions of one subject.')
    .argument('[subject]')
    .option('--prefix <text>', 'only subjects that start with this prefix')
    .addOption(outputOption())
    .action(async (subject, options) => {
      await (await import('../schema/show-schemas.ts')).listSchemas(subject, options)
    })

  confirmOptions(add('delete', 'Soft-delete subjects or versions. Records written with them can still be read.'))
    .argument('<subjects...>', 'orders-value for all versions, or orders-value:3 for one version')
    .option('--permanent', 'delete permanently; records written with these schemas can no longer be read')
    .option('--if-exists', 'succeed if the subject or version does not exist')
    .addOption(outputOption())
    .action(async (subjects: string[], options) => {
      const { deleteSchemas } = await import('../schema/delete-schemas.ts')
      const describe = () => `delete ${subjects.join(', ')}${options.permanent ? ' permanently' : ''}`
      await withConfirmation(describe, deleteSchemas)(subjects, options)
    })
  return schema
}

import { Command, Option } from 'commander'
import { assignments, wholeNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { askingFirst, confirmOptions } from '../prompts/confirm.ts'
import { registryOptions } from '../schema/registry-option.ts'

const levels = 'BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE NONE'.split(' ')

/** `ottla schema register|check|diff|types|get|list|delete`. What does the work is loaded only then: the other commands start faster. */
export function schemaCommand(): Command {
  const schema = new Command('schema').description('Register, check, compare and look at schemas in a schema registry.')
  const add = (name: string, description: string) => registryOptions(schema.command(name).description(description))
  const ofFiles = (name: string, description: string) =>
    add(name, description)
      .argument('[subject]', 'such as orders-value, for the values of the topic orders')
      .argument('[file]', 'an .avsc, .proto or .json; what it refers to is found beside it')
      .option('--folder <path>', 'instead: all files of a folder, each for the subject that it is named after')
      .addOption(new Option('--type <type>', 'where the file does not tell').choices(['avro', 'json', 'protobuf']))
      .option(
        '--reference <name=subject[:version]>',
        'where the registry has what the schema calls so; may be given several times',
        assignments('--reference'),
      )

  ofFiles('register', 'Register schemas from files, with those that they refer to.')
    .option('--normalize', 'take schemas that say the same for the same')
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Examples:
  ottla schema register orders-value order.avsc
  ottla schema register --folder schemas             schemas/orders-value.avsc and all others there`,
    )
    .action(async (subject, file, options) => {
      await (await import('../schema/register-schema.ts')).registerSchemas(subject, file, options)
    })

  ofFiles('check', 'Say what files would break if they were registered; changes nothing.')
    .addOption(new Option('--level <level>', 'what to promise, instead of what the registry does').choices(levels))
    .addOption(outputOption())
    .addHelpText(
      'after',
      `
Exits with 1 where a schema would break consumers, so that a build can stop there.

Examples:
  ottla schema check orders-value order.avsc
  ottla schema check --folder schemas -o json`,
    )
    .action(async (subject, file, options) => {
      await (await import('../schema/check-schema.ts')).checkSchemas(subject, file, options)
    })

  add('diff', 'Show what changed between two schemas, and whom it breaks.')
    .argument('<older>', 'a file, or a subject, whose newest version is taken unless another is named: orders-value:3')
    .argument('<newer>', 'the same')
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

  add('types', 'Print TypeScript types of schemas, as the serdes of @ottla/serdes give and take the values.')
    .argument('<schemas...>', 'subjects, files and folders')
    .addOption(
      new Option('--longs <type>', 'the type of an Avro long, as in the longs option of the serde')
        .choices(['number', 'bigint'])
        .default('number'),
    )
    .option('--logical-types', 'for a serde with logicalTypes: Avro dates and timestamps are Date, decimals are string')
    .option('--out <file>', 'write them to this file')
    .addOption(outputOption())
    .addHelpText(
      'after',
      '\nExamples:\n  ottla schema types orders-value --out src/order.ts\n  ottla schema types schemas > src/schemas.ts',
    )
    .action(async (schemas, options) => {
      await (await import('../schema/print-types.ts')).printTypes(schemas, options)
    })

  add('get', 'Print a schema, as a file has it.')
    .argument('[subject[:version]]', 'orders-value for its newest version, or orders-value:3')
    .option('--id <id>', 'the schema with this id, whatever its subject', wholeNumber('--id', 1))
    .addOption(
      new Option('-o, --output <format>', 'schema: the schema alone; json, yaml: everything')
        .choices(['schema', 'table', 'json', 'yaml', 'ndjson'])
        .default('schema'),
    )
    .addHelpText('after', '\nExamples:\n  ottla schema get orders-value > order.avsc\n  ottla schema get --id 7')
    .action(async (subject, options) => {
      await (await import('../schema/show-schemas.ts')).getSchema(subject, options)
    })

  add('list', 'List subjects with their newest versions, or the versions of one.')
    .argument('[subject]')
    .option('--prefix <text>', 'only subjects that begin so')
    .addOption(outputOption())
    .action(async (subject, options) => {
      await (await import('../schema/show-schemas.ts')).listSchemas(subject, options)
    })

  confirmOptions(add('delete', 'Delete subjects, or a version. Records that were written with them can still be read.'))
    .argument('<subjects...>', 'orders-value for all of it, or orders-value:3 for one version')
    .option('--permanent', 'for good: records that were written with it cannot be read any more')
    .option('--if-exists', 'succeed where it is not there')
    .addOption(outputOption())
    .action(async (subjects: string[], options) => {
      const { deleteSchemas } = await import('../schema/delete-schemas.ts')
      const describe = () => `delete ${subjects.join(', ')}${options.permanent ? ' for good' : ''}`
      await askingFirst(describe, deleteSchemas)(subjects, options)
    })
  return schema
}
